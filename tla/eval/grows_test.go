package eval

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGrowing(t *testing.T) {
	for action, grows := range map[string]bool{
		`s' = s \cup {n}`:                                         true,
		`\E m \in s : s' = s \cup {m + 1}`:                        true,
		`IF n = 0 THEN s' = s \cup {1} ELSE UNCHANGED s`:          true,
		`IF 1 \in s THEN UNCHANGED s ELSE s' = s \cup {2}`:        false,
		`s' = IF 1 \in s THEN s ELSE s \cup {2}`:                  false,
		`CASE 1 \in s -> UNCHANGED s [] OTHER -> s' = s \cup {2}`: false,
		`\A m \in s : m = 0 /\ UNCHANGED s`:                       false,
		`s' = s \ {n}`:                                            false,
	} {
		p, err := compile(t, `---- MODULE M ----
EXTENDS Integers
VARIABLES s, n
Init == s = {} /\ n = 0
Act == n' = n /\ (`+action+`)
Next == Act \/ (n' = 1 /\ s' = {})
====`, "INIT Init NEXT Next")
		require.NoError(t, err, action)
		steps, err := p.Steps()
		require.NoError(t, err, action)
		require.Equal(t, grows, steps.Growing(0)["Act"], action)
	}
}
