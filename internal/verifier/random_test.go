package main

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/verifier/symbolic"
)

var programs = flag.Int("programs", len(subjects), "the number of random programs in a batch")

// maxBatches bounds the wait for a construct whose programs happen to panic or
// to be refused.
const maxBatches = 6

// Each program runs once as compiled code. The verifier gets arguments that are
// unknown but assumed to be the same, so that the solver does the work. It must
// prove the same results, or refute the obligation that stands for the panic.
// For a loose program, it must not prove that the results differ.
//
// Each construct that the verifier accepts must be executed in a program that
// returns and is not refused.
func TestRandomProgramsAgreeWithCompiledCode(t *testing.T) {
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("TENET_SEED"), "1"), 10, 64)
	require.NoError(t, err)
	t.Logf("seed %d", seed)
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 0))}
	missing := symbolic.Constructs()
	verdicts := map[verdict]int{}
	for batch := 0; batch < maxBatches && len(missing) > 0 && !t.Failed(); batch++ {
		var all []*randomProgram
		for range *programs {
			all = append(all, g.next())
		}
		outcomes := runCompiled(t, all)
		loaded := loadText(t, withTheorems(all, outcomes))
		for i, p := range all {
			if batch > 0 && len(missing) == 0 {
				break // further batches only complete the coverage
			}
			report := proveProgram(t, loaded, p)
			v := judge(p, outcomes[i], report.Failures)
			verdicts[v]++
			assert.NotEqual(t, wrong, v, "%s\n%s\ncompiled: %s\nverifier: %v", p.arguments(), p.source(), outcomes[i], report.Failures)
			if v == sameResults || v == possibleResults {
				missing = slices.DeleteFunc(missing, func(name string) bool { return report.Constructs[name] })
			}
		}
		t.Logf("after batch %d: %v; missing constructs: %q", batch+1, verdicts, missing)
	}
	require.Empty(t, missing, "no random program has these constructs: add templates to grammar_test.go")
	require.Positive(t, verdicts[samePanic])
}

// verdict is how the verifier's answer relates to the compiled run.
type verdict string

const (
	sameResults     verdict = "same results"
	possibleResults verdict = "possible results"
	samePanic       verdict = "same panic"
	refused         verdict = "refused"
	endless         verdict = "endless"
	wrong           verdict = "wrong"
)

func judge(p *randomProgram, outcome string, failures []symbolic.Failure) verdict {
	fails := func(text string) bool {
		return slices.ContainsFunc(failures, func(f symbolic.Failure) bool { return strings.Contains(f.Name, text) })
	}
	panics := strings.HasPrefix(outcome, "panic")
	if !p.loose {
		switch {
		case !panics && len(failures) == 0:
			return sameResults
		case panics && len(failures) == 1 && fails(obligationOf(outcome)) && failures[0].Answer == "refuted":
			return samePanic
		}
		return wrong
	}

	// The theorem takes the program's lemmas and contracts for granted.
	unproved := slices.ContainsFunc(failures, func(f symbolic.Failure) bool { return !strings.HasPrefix(f.Theorem, "theorem") })
	switch {
	case outcome == "panic: endless":
		return endless // no proof covers termination
	case unproved || fails("the verifier cannot execute this"):
		return refused
	case outcome == "panic: false claim":
		return wrong
	case !panics && fails("the results differ"):
		return possibleResults
	case panics && fails(obligationOf(outcome)):
		return samePanic
	case fails("the result fits"):
		return refused // the compiled code wraps around, and the verifier does not go on
	}
	return wrong
}

func obligationOf(panicked string) string {
	for text, obligation := range map[string]string{
		"index out of range":        "the index is in range",
		"slice bounds out of range": "are in range",
		"nil pointer":               "is not nil",
		"entry in nil map":          "the map is not nil",
		"divide by zero":            "the divisor is not 0",
		"negative shift":            "the shift count is not negative",
		"interface conversion":      "the type assertion holds",
		"explicit":                  "the panic is unreachable",
	} {
		if strings.Contains(panicked, text) {
			return obligation
		}
	}
	return panicked
}

// proveProgram proves the theorem about a program, with its lemmas and contracts.
func proveProgram(t *testing.T, loaded *symbolic.Program, p *randomProgram) *symbolic.Report {
	t.Helper()
	options := symbolic.Options{
		Run:   regexp.MustCompile(fmt.Sprintf(`^theorem%d$|_%[1]d_\d+$`, p.number)),
		Limit: symbolic.DefaultLimit / 20,
	}
	if p.loose {
		options.Failures = 99 // an open result makes other obligations fail first
	}
	report, err := loaded.Prove(t.Context(), options)
	require.NoError(t, err)
	return report
}

// runCompiled returns the outcome of each program: its panic, or a condition
// that describes its results.
func runCompiled(t *testing.T, all []*randomProgram) []string {
	t.Helper()
	source, calls := programTypes, ""
	for _, p := range all {
		source += p.source()
		calls += fmt.Sprintf("run(program%d, variables{a: %d, b: %d, c: %d, d: %s}, %t)\n", p.number, p.a, p.b, p.c, p.d, p.aliased)
	}
	source = strings.ReplaceAll(source, "//outside:", "")
	main := "package main\n" + programImports + source + compiledRun + "func runAll() {\n" + calls + "}\n"
	files := map[string][]byte{filepath.Join(root(t), generated, "main.go"): []byte(main)}
	output, err := goRun(t.Context(), root(t), generated, files, nil)
	require.NoError(t, err)
	outcomes := strings.Split(strings.TrimSpace(string(output)), "\n")
	require.Len(t, outcomes, len(all))
	return outcomes
}

// withTheorems returns the file that the verifier gets.
func withTheorems(all []*randomProgram, outcomes []string) string {
	text := "//go:build proof\n\npackage generated\n" + programImports + programTypes + "func spin() {}\n"
	for i, p := range all {
		claim := fmt.Sprintf(`proof.Assert("the results", %s)`, outcomes[i])
		switch {
		case strings.HasPrefix(outcomes[i], "panic"):
			claim = ""
		case p.loose:
			claim = fmt.Sprintf(`proof.Assert("the results differ", !(%s))`, outcomes[i])
		}
		text += p.source() + fmt.Sprintf(randomTheorem, p.number, p.arguments(), claim)
	}
	return text
}

const (
	generatedStart = "//go:build proof\n\npackage generated\n\nimport \"github.com/tenet-go/tenet/internal/proof\"\n"
	programImports = `
import (
	"cmp"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"sort"
	"strings"

	"github.com/tenet-go/tenet/internal/proof"
)

var _ = []any{cmp.Less[int], errors.New, fmt.Sprint, bits.Len, slices.Max[[]int], sort.Search, strings.Join}
`
	compiledRun = `
var sink any

func spin() { panic("endless") }

// strict ends a program at a false claim of a lemma or a contract.
type strict struct{ proof.Runtime }

func (strict) Assert(_ string, ok bool) {
	if !ok {
		panic("false claim")
	}
}

func run(program func(variables) variables, v variables, aliased bool) {
	defer func() {
		if cause := recover(); cause != nil {
			fmt.Println("panic:", cause)
		}
	}()
	v.s = []uint8{1, 2, 3, 4, 5}[:3]
	v.w = "a"
	v.x = &plain{6}
	v.y = &tagged{6}
	if aliased {
		v.y = (*tagged)(v.x)
	}
	v = program(v)
	fmt.Printf("v.a == %d && v.b == %d && v.c == %d && v.d == %d", v.a, v.b, v.c, v.d)
	fmt.Printf(" && v.w == %q && v.x.N == %d && v.y.N == %d && (v.p == nil) == %t", v.w, v.x.N, v.y.N, v.p == nil)
	if v.p != nil {
		fmt.Print(" && *v.p == ", *v.p)
	}
	describe("v.s", v.s)
	describe("v.t", v.t)
	fmt.Println()
}

func describe(name string, s []uint8) {
	fmt.Printf(" && len(%s) == %d && cap(%[1]s) == %[3]d && (%[1]s == nil) == %[4]t", name, len(s), cap(s), s == nil)
	for i, e := range s[:cap(s)] {
		fmt.Printf(" && %s[:%d][%d] == %d", name, cap(s), i, e)
	}
}

func main() { proof.Run(strict{}, runAll) }
`
	randomTheorem = `
//proof:theorem
//proof:wraps program%d
func theorem%[1]d(v variables) {
	proof.Assume("the arguments", %s && len(v.s) == 3 && cap(v.s) == 5 && v.w == "a")
	for i := range 5 {
		proof.Assume("the arguments", v.s[:5][i] == uint8(i+1))
	}
	proof.Assume("the arguments", v.x != nil && v.x.N == 6 && v.y != nil && v.y.N == 6)
	v = program%[1]d(v)
	%[3]s
}
`
)
