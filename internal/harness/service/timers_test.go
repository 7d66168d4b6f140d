//go:build extended

package service_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/replicated"
)

const module = "github.com/tenet-go/tenet/"

// notTimers has the durations that no fault outlasts, by file.
var notTimers = map[string]map[time.Duration]string{
	"balance/choose/config.go":        {365 * day: "the limit of a setting"},
	"host/config.go":                  {100 * 365 * day: "the limit of a setting"},
	"host/internal/expiry/expiry.go":  {30 * day: "the notice before a certificate expires, and TLS is not simulated"},
	"internal/durations/durations.go": {2 * 365 * day: "the limit of a setting"},
	"internal/sched/alarm.go":         {50 * 365 * day: "the end of virtual time"},
	"twopc/paxoscommit/protocol.go":   {365 * day: "the limit of a setting"},
}

const day = 24 * time.Hour

func TestTheLongestFaultOutlastsEachTimer(t *testing.T) {
	const slowestClock = 0.96 // see the setting drift
	all := durationsInTheCode(t)
	for file, lengths := range all {
		for _, length := range lengths {
			if notTimers[file][length] == "" {
				assert.Less(t, length.Seconds()/slowestClock, service.LongestFault.Seconds(),
					"%s has a duration of %v: raise LongestFault, or say in notTimers why it is no timer", file, length)
			}
		}
	}
	for file, excused := range notTimers {
		for length := range excused {
			assert.Contains(t, all[file], length, "notTimers has an entry for %s that is out of date", file)
		}
	}
}

// Most long faults outlast only MinuteTimers, so a longer ReplaceDead would go untested.
func TestTheClassesOfTimersAreThoseOfTheCode(t *testing.T) {
	all := durationsInTheCode(t)
	for file, class := range map[string]time.Duration{
		"replicated/naming_roster.go":  service.MinuteTimers, // ReplaceDead with names
		"kv/shard/client/config.go":    service.MinuteTimers, // ReplaceDead of a placed store
		"kv/cluster/naming.go":         service.MinuteTimers,
		"internal/roster/steps.go":     service.MinuteTimers,
		"kv/eventual/group/salvage.go": service.MinuteTimers,
		"lock/client/locks.go":         service.SecondTimers,
		"twopc/protocol.go":            service.SecondTimers,
	} {
		require.NotEmpty(t, all[file], "%s has no timer any more", file)
		for _, length := range all[file] {
			assert.LessOrEqual(t, length, class, file)
		}
	}
	assert.Equal(t, service.SessionTimer, time.Duration(replicated.DefaultLimits.Idle)*time.Millisecond)
}

// testEquipment matches the packages that the simulator uses, and that are no part of a node.
var testEquipment = regexp.MustCompile(`^(internal/harness|internal/check|linearizability|explore|tla|faulttest)|test(/|$)|/processes$|/workload$`)

// durationsInTheCode returns the products of numbers and a unit of time in all packages
// that the simulated nodes are made of, by file.
func durationsInTheCode(t *testing.T) map[string][]time.Duration {
	const format = `{{.ImportPath}}|{{.Dir}}|{{join .GoFiles " "}}`
	list, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f", format, module+"internal/harness/systems").Output()
	require.NoError(t, err)

	all := map[string][]time.Duration{}
	for line := range strings.Lines(string(list)) {
		fields := strings.Split(line, "|")
		path, own := strings.CutPrefix(fields[0], module)
		if !own || testEquipment.MatchString(path) {
			continue
		}
		for _, name := range strings.Fields(fields[2]) {
			file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(fields[1], name), nil, parser.SkipObjectResolution)
			require.NoError(t, err)
			ast.Inspect(file, func(n ast.Node) bool {
				length, hasUnit := product(n)
				if hasUnit {
					all[path+"/"+name] = append(all[path+"/"+name], length)
				}
				return !hasUnit
			})
		}
	}
	return all
}

var units = map[string]time.Duration{"Millisecond": time.Millisecond, "Second": time.Second, "Minute": time.Minute, "Hour": time.Hour}

// product evaluates an expression such as 24 * time.Hour. It returns 0 for any other.
func product(n ast.Node) (value time.Duration, hasUnit bool) {
	switch n := n.(type) {
	case *ast.ParenExpr:
		return product(n.X)
	case *ast.BasicLit:
		number, _ := strconv.ParseInt(n.Value, 0, 64) // 0 unless it is an integer
		return time.Duration(number), false
	case *ast.SelectorExpr:
		if pkg, ok := n.X.(*ast.Ident); ok && pkg.Name == "time" {
			unit, known := units[n.Sel.Name]
			return unit, known
		}
	case *ast.BinaryExpr:
		x, unitInX := product(n.X)
		y, unitInY := product(n.Y)
		if n.Op == token.MUL && x != 0 && y != 0 {
			return x * y, unitInX || unitInY
		}
	}
	return 0, false
}
