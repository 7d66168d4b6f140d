//go:build extended

package main

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestExploreSaysWhatIsWrong(t *testing.T) {
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"explore", "textbook-2pc", "--resource-managers", "0"}, "--resource-managers 0: expected 1 to 16"},
		{[]string{"explore", "twopc", "--scopes", "1,x"}, `invalid argument "1,x" for "--scopes" flag: "x" is not a node`},
		{[]string{"explore", "twopc", "--scopes", "1,7"}, "--scopes: unknown node 7, expected one of [1 2]"},
		{[]string{"explore", "twopc", "--network", "pigeons"}, "expected unreliable, once or ordered"},
		{[]string{"explore", "twopc", "--crashing", "7"}, "--crashing: unknown node 7, expected one of [0 1 2]"},
		{[]string{"explore", "twopc", "--model", "MC"}, `--model "MC": expected one of MC`},
		{[]string{"explore", "twopc", "--model", "MCOneTransaction", "--crashes", "3"}, "--model sets its own bounds"},
		{[]string{"explore", "twopc", "--reduce"}, "--reduce: twopc does not support reductions"},
		{[]string{"explore", "raft", "--reduce", "--network", "once"}, "--reduce needs the unreliable network"},
		{[]string{"explore", "raft", "--reduce", "--max-depth", "3"}, "--max-depth cannot limit a reduced search"},
		{[]string{"explore", "raft", "--reduce", "--without", "magic"}, "expected one of subsumption,"},
		{[]string{"explore", "raft", "--without", "symmetry"}, "--without needs --reduce"},
		{[]string{"explore", "raft", "--reduce", "--memory", "1GiB"}, "--memory cannot limit a reduced search"},
		{[]string{"explore", "twopc", "--memory", "much"}, "expected a size such as 500MB"},
		{[]string{"explore", "twopc", "--timeout", "-1s"}, "expected 0 or more"},
		{[]string{"explore", "twopc", "--workers", "1000000"}, "--workers 1000000: expected 0 to 256"},
		{[]string{"explore", "threepc"}, `unknown command "threepc"`},
		{[]string{"simulate", "twopc", "--runs", "0"}, "--runs 0: expected 1 or more"},
		{[]string{"simulate", "twopc", "--check-every", "-1"}, "--check-every -1: expected 0 or more"},
		{[]string{"explore", "twopc", "--max-depth", "-1"}, "--max-depth -1: expected 0 or more"},
		{[]string{"simulate", "twopc", "--participants", "0"}, "expected 1 to 64"},
		{[]string{"simulate", "twopc", "--coordinators", "0"}, "expected 1 to 64"},
		{[]string{"simulate", "twopc", "--clients", "0"}, "expected 1 to 10000"},
		{[]string{"explore", "twopc", "--participants", "1000000"}, "--participants 1000000: expected 1 to 64"},
		{[]string{"replay", filepath.Join("testdata", "none.schedule")}, "no such file"},
	} {
		code, _, errs := tenet(t, "", c.args...)
		require.Equal(t, exitUsage, code, "%v", c.args)
		require.Contains(t, errs, c.want, "%v", c.args)
	}
}
