package main

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var programs = flag.Int("programs", 60, "the number of random programs")

// Each program runs once as compiled code. The verifier gets arguments that are
// unknown but assumed to be the same, so that the solver does the work. It must
// prove the same results, or refute the obligation that stands for the panic.
func TestRandomProgramsAgreeWithCompiledCode(t *testing.T) {
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("TENET_SEED"), "1"), 10, 64)
	require.NoError(t, err)
	g := generator{rand.New(rand.NewPCG(seed, 0))}
	var functions, calls string
	var bodies, arguments []string
	for i := range *programs {
		a, b, c, d := g.IntN(256), g.IntN(4), g.IntN(256)-128, g.pick("0", "-7", "1 << 62", "1<<63 - 1", "-1 << 63")
		bodies = append(bodies, fmt.Sprintf("func program%d(v variables) variables {\n%s%sreturn v\n}\n", i, programStart, g.block(10, 2)))
		arguments = append(arguments, fmt.Sprintf("v.a == %d && v.b == %d && v.c == %d && v.d == %s", a, b, c, d))
		functions += bodies[i]
		calls += fmt.Sprintf("run(program%d, variables{a: %d, b: %d, c: %d, d: %s, s: []uint8{1, 2, 3, 4, 5}[:3]})\n", i, a, b, c, d)
	}
	main := fmt.Appendf(nil, compiledMain, programTypes+functions, calls)
	output, err := goRun(t.Context(), root(t), generated, map[string][]byte{filepath.Join(root(t), generated, "main.go"): main}, nil)
	require.NoError(t, err)

	results, theorems := strings.Split(strings.TrimSpace(string(output)), "\n"), ""
	require.Len(t, results, *programs)
	for i, result := range results {
		if strings.HasPrefix(result, "panic") {
			result = "true"
		}
		theorems += fmt.Sprintf(randomTheorem, i, arguments[i], result)
	}
	program, panics := loadText(t, generatedStart+programTypes+functions+theorems), 0
	for i, result := range results {
		failures := prove(t, program, fmt.Sprint("theorem", i))
		if !strings.HasPrefix(result, "panic") {
			require.Empty(t, failures, "seed %d: %s\n%s", seed, arguments[i], bodies[i])
			continue
		}
		panics++
		require.Len(t, failures, 1, "seed %d: %s: %s\n%s", seed, arguments[i], result, bodies[i])
		require.Equal(t, obligationOf(result)+": refuted", failures[0].Name+": "+failures[0].Answer, "seed %d: %s\n%s", seed, result, bodies[i])
	}
	t.Logf("%d programs, of which %d panic", len(results), panics)
	require.True(t, 0 < panics && panics < len(results))
}

func obligationOf(panicked string) string {
	for text, obligation := range map[string]string{
		"index out of range":        "the index is in range",
		"slice bounds out of range": "the slice bounds are in range",
		"nil pointer":               "the pointer is not nil",
		"divide by zero":            "the divisor is not 0",
		"interface conversion":      "the type assertion holds",
	} {
		if strings.Contains(panicked, text) {
			return obligation
		}
	}
	return panicked
}

const (
	generatedStart = "//go:build proof\n\npackage generated\n\nimport \"github.com/tenet-go/tenet/internal/proof\"\n"
	programTypes   = `
type variables struct {
	a, b uint8
	c    int8
	d    int64
	s, t []uint8
	p    *uint8
}

type cell struct {
	n    uint8
	pair [2]uint8
	next *cell
}

// push hides the capacity that append chooses, which Go leaves open.
func push(s []uint8, more ...uint8) []uint8 {
	if n := len(s) + len(more); n > cap(s) {
		return append(s, more...)[:n:n]
	}
	return append(s, more...)
}
`
	programStart = `v.t, v.p = v.s[1:], &v.s[2]
r := &cell{next: &cell{n: 9}}
var box any = v.a
_, _ = r, box
`
	compiledMain = `package main

import "fmt"
%s
func run(program func(variables) variables, v variables) {
	defer func() {
		if cause := recover(); cause != nil {
			fmt.Println("panic:", cause)
		}
	}()
	v = program(v)
	fmt.Printf("v.a == %%d && v.b == %%d && v.c == %%d && v.d == %%d && (v.p == nil) == %%t", v.a, v.b, v.c, v.d, v.p == nil)
	if v.p != nil {
		fmt.Print(" && *v.p == ", *v.p)
	}
	for name, s := range map[string][]uint8{"v.s": v.s, "v.t": v.t} {
		fmt.Printf(" && len(%%s) == %%d && cap(%%[1]s) == %%[3]d && (%%[1]s == nil) == %%[4]t", name, len(s), cap(s), s == nil)
		for i, e := range s[:cap(s)] {
			fmt.Printf(" && %%s[:%%d][%%d] == %%d", name, cap(s), i, e)
		}
	}
	fmt.Println()
}

func main() {
%s}
`
	randomTheorem = `
//proof:theorem
//proof:wraps program%d
func theorem%[1]d(v variables) {
	proof.Assume("the arguments", %s && len(v.s) == 3 && cap(v.s) == 5)
	for i := range 5 {
		proof.Assume("the arguments", v.s[:5][i] == uint8(i+1))
	}
	v = program%[1]d(v)
	proof.Assert("the results", %[3]s)
}
`
)

// generator writes Go source. In its templates, a capital letter after # stands
// for a random part.
type generator struct{ *rand.Rand }

func (g generator) pick(all ...string) string { return all[g.IntN(len(all))] }

var hole = regexp.MustCompile(`#[A-Z]`)

func (g generator) fill(template string, depth int) string {
	return hole.ReplaceAllStringFunc(template, func(name string) string {
		switch name {
		case "#S":
			return g.pick("v.s", "v.t")
		case "#I":
			return g.pick("0", "0", "1", "1", "v.b", "v.a%2")
		case "#K":
			return g.pick("2", "3", "7", "100")
		case "#C":
			return g.fill(g.pick("#N < #N", "#N == #N", "v.c < 0 || v.d > 5", "v.p != nil && *v.p > 2", "len(#S) > 2", "r.next != nil"), depth)
		case "#B":
			return "{\n" + g.block(2, depth-1) + "}"
		}
		if depth <= 0 || g.IntN(2) == 0 {
			return g.fill(g.pick("v.a", "v.b", "uint8(v.c)", "uint8(v.d)", "#S[#I]", "*v.p", "r.n", "r.pair[v.a%2]", "uint8(cap(#S))"), 0)
		}
		return g.fill(g.pick("(#N + #N)", "(#N - #N)", "(#N * #K)", "(#N / #K)", "(#N % #K)", "(#N << 3)", "(#N >> 1)", "^(#N)", "min(#N, #N)", "max(#N, #K)"), depth-1)
	})
}

func (g generator) block(statements, depth int) (text string) {
	for range statements {
		template := g.pick(
			"v.a = #N", "v.b = #N % 3", "v.c += int8(#N)", "v.c = -v.c / #K", "v.c >>= 2", "v.d = v.d*#K - int64(v.c)", "v.d %= -#K", "v.d--", "_ = v.a / v.b",
			"#S[#I] = #N", "#S[#I], #S[#I] = #N, #N", "#S = #S[#I:]", "#S = #S[:v.b+1]", "#S = #S[#I:2:3]", "#S = #S[:cap(#S)]", "clear(#S[#I:])",
			"#S = push(#S, #N)", "#S = push(#S[:#I], #S...)", "v.a = uint8(copy(#S[#I:], #S))", "#S = make([]uint8, 2, v.b%3+3)",
			"*v.p = #N", "v.p = &#S[#I]", "v.p = new(#N)", "r.pair[#I] = #N", "r = &cell{#N, r.pair, r}", "*r = *r.next", "r.next.n += #N",
			"box = #N", "box = *r", "v.a, _ = box.(uint8)", "v.a += box.(uint8)", "func(n uint8) { v.a, r.n = n, v.a }(#N)",
		)
		if depth > 0 && g.IntN(5) == 0 {
			template = g.pick("if #C #B else #B", "if #C #B", "for range 2 #B", "if #C {\nreturn v\n}", "if #C {\nv.p = nil\n}",
				"for range 3 {\nif #C {\nbreak\n}\nv.a++\n}", "switch box.(type) {\ncase uint8: #B\ncase cell: #B\n}")
		}
		text += g.fill(template, depth) + "\n"
	}
	return text
}
