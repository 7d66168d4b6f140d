package tla_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/config"
)

func nested(depth int) string { return strings.Repeat("{", depth) + strings.Repeat("}", depth) }

func TestDeepConfigurationsAreRefusedBeforeTheyAreScanned(t *testing.T) {
	// The scanner would complain about the string that does not end.
	for text, want := range map[string]string{
		"CONSTANT C = " + nested(1002) + ` "`:                          "M.cfg:1:1015: brackets are nested more than 1001 deep",
		"\\* é\nCONSTANT C = " + strings.Repeat("{1,", 1<<16) + ` "`:   "M.cfg:2:3017: brackets are nested",
		`CONSTANT S = "(*" (* (* " *) } *) C = ` + nested(5000) + ` "`: "brackets are nested",
		"CONSTANT C = " + strings.Repeat("<<", 1002) + ` "`:            "brackets are nested",
		"CONSTANT C = " + strings.Repeat("[a |-> (", 501) + ` "`:       "brackets are nested",
	} {
		_, err := tla.ParseConfig("M.cfg", []byte(text))
		var refused *config.Error
		require.ErrorAs(t, err, &refused)
		require.ErrorContains(t, err, want)
	}
}

func TestBracesThatAreNoDeepSetsAreAccepted(t *testing.T) {
	open := strings.Repeat("{", 2000)
	for _, text := range []string{
		"CONSTANT C = " + nested(1001),
		"CONSTANT " + strings.Repeat("C <- [M] D ", 2000),
		"CONSTANT C = {" + strings.Repeat("{1}, ", 2000) + "{}}",
		`CONSTANT C = "\"` + open + `"`,
		"(* (* *) " + open + " *) CONSTANT C = 1",
		"CONSTANT C = 1 \\* " + open,
		"\\* old line ends\r(*\n" + open + "*) CONSTANT C = 1",
	} {
		_, err := tla.ParseConfig("M.cfg", []byte(text))
		require.NoError(t, err)
	}
}
