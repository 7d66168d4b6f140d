//go:build extended

package difftest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// mappedFile has generated models with ENABLED and fairness under a refinement
// mapping, and with liveness under a VIEW.
const mappedFile = "testdata/mapped.txt"

var outerNames = regexp.MustCompile(`(\b|_)(x|y|z|xy|vars)\b`)

// step generates an action with its definitions.
func (g *actions) step(name string) string {
	body := g.assign(g.shuffled(variables), nil, 1+g.pick(2)).text
	text := strings.Join(append(g.definitions, name+" == "+body), "\n") + "\n"
	g.definitions = nil
	return text
}

// inner generates a module with the variables xx, yy and zz.
func (g *actions) inner() string {
	text := "VARIABLES x, y, z\nvars == <<x, y, z>>\nxy == <<x, y>>\n" + g.step("Act") +
		fmt.Sprintf("Can == ENABLED (Act /\\ %s)\nMoves == ENABLED <<Act>>_xy\n", closed(g.guard(variables, 1))) +
		fmt.Sprintf("Fair == %s_%s(Act)\n", one(&g.choices, "WF", "SF"), one(&g.choices, "vars", "xy"))
	return "---- MODULE Inner ----\n" + outerNames.ReplaceAllString(text, "$1$2$2") + "====\n"
}

// instance generates an instance of that module.
func (g *actions) instance(name string) string {
	mapping := func() string { return one(&g.choices, "x", "y", "z", "1", "(x + y) % 3", `z \div 2`, "2 - y") }
	return fmt.Sprintf("%s == INSTANCE Inner WITH xx <- %s, yy <- %s, zz <- %s\n", name, mapping(), mapping(), mapping())
}

// mappedModel generates a model of one of three kinds.
func mappedModel(kind int, bytes []byte) Model {
	g := &actions{generator: generator{choices: choices{bytes}, column: 3}, primes: "'"}
	const live = "SPECIFICATION Spec PROPERTY Prop CHECK_DEADLOCK FALSE\n"
	switch kind {
	case 0: // the number of generated states is a checksum of the values of ENABLED
		body, sum := g.inner(), "0"
		for i := range 4 {
			body += g.instance(fmt.Sprint("I", i))
			sum += fmt.Sprintf(" + Bit(I%d!Can, %d) + Bit(I%d!Moves, %d)", i, 2*i+1, i, 2*i+2)
		}
		return Model{body + "Bit(p, n) == IF p THEN n + x + 2 * y + 3 * z ELSE 0\n" +
			"Init == x \\in 0..2 /\\ y \\in 0..2 /\\ z \\in 0..2\nNext == \\E n \\in 0..(" + sum + ") : UNCHANGED vars\n", "INIT Init NEXT Next\n"}
	case 1:
		return Model{g.inner() + g.instance("I") + g.step("Next") +
			"Spec == x = 0 /\\ y = 1 /\\ z = 0 /\\ [][Next]_vars /\\ SF_vars(Next)\nProp == I!Fair\n", live}
	}
	property := one(&g.choices, "[]<>(%s)", "<>[](%s)", "x = 0 ~> (%s)")
	return Model{"VARIABLE h\n" + g.step("Step") + "Next == Step /\\ h' = h + 1\n" +
		"Spec == x = 0 /\\ y = 1 /\\ z = 0 /\\ h = 0 /\\ [][Next]_<<vars, h>> /\\ WF_vars(Next)\n" +
		"Prop == " + fmt.Sprintf(property, g.guard(nil, 0).text) + "\n", live + "VIEW vars\n"}
}

// wrongInTLC has the models whose property is P ~> Q with a constant Q that is
// true. Such a property holds, but TLC 2.18 reports a violation.
var wrongInTLC = map[string]bool{"mapped 1.18": true, "mapped 1.57": true}

func TestMappedModels(t *testing.T) {
	codes, unproved := map[int]int{}, 0
	for _, m := range readModels(t, mappedFile) {
		got, err := Check(t.Context(), m.Model)
		require.NoError(t, err, m.Name)
		if got.Code == 75 && m.Outcome.Code == 13 && strings.Contains(m.Body, "h' = h + 1") {
			// The loop repeats the VIEW, but h grows. TLC trusts the view, and the engine
			// reports the same loop as not proved.
			got.Code = 13
			unproved++
		}
		if wrongInTLC[m.Name] {
			require.Equal(t, []int{0, 13}, []int{got.Code, m.Outcome.Code}, m.Name)
		} else if got.Differs(m.Outcome) {
			t.Errorf("%s: code, generated, distinct, queue, depth\nengine: %v\nTLC:    %v\n%s", m.Name, got, m.Outcome, m.Body)
		}
		codes[m.Outcome.Code]++
	}
	require.Greater(t, min(codes[0], codes[13]), 10, "both verdicts must be common: %v", codes)
	require.Equal(t, 11, unproved, "loops that repeat only the VIEW")
}

func TestMappedModelsByTLC(t *testing.T) {
	if !*asked && *wrote == 0 {
		t.Skip("TLC is not run again: give -tlc, or -tlc-write 60 for a new corpus")
	}
	checker := referee(t)
	var all []Checked
	if *wrote == 0 {
		all = selected(readModels(t, mappedFile))
	}
	for random := rand.New(rand.NewPCG(*seed, 2)); len(all) < *wrote; {
		m := mappedModel(len(all)%3, randomBytes(random, 400))
		ours, err := Check(t.Context(), m)
		require.NoError(t, err, m.Module())
		if len(m.Body) < 1200 && ours.Distinct >= 3 {
			all = append(all, Checked{Name: fmt.Sprintf("mapped %d.%d", *seed, len(all)+1), Model: m})
		}
	}
	var answered []Checked
	for _, m := range all {
		o, _, err := CheckByTLC(t.Context(), checker, m.Model)
		if refused := (*Refused)(nil); *wrote > 0 && errors.As(err, &refused) {
			t.Logf("%s\n%s", m.Module(), refused.Output) // an action leaves a variable of its subscript open
			continue
		}
		require.NoError(t, err, m.Module())
		if *wrote == 0 {
			require.Equal(t, m.Outcome, o, m.Name)
		}
		answered = append(answered, Checked{m.Name, m.Model, o})
	}
	if *wrote > 0 {
		require.NoError(t, os.WriteFile(mappedFile, WriteModels(answered), 0o600))
	}
}
