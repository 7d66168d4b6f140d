package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

// randomProgram is a function from variables to variables, and one call of it.
type randomProgram struct {
	number       int
	body         string
	declarations string
	a, b, c      int
	d            string
	aliased      bool // v.x and v.y point to the same object
	// loose is set if the verifier may refuse the program or leave its result open.
	loose bool
}

func (p *randomProgram) source() string {
	return fmt.Sprintf("\nfunc program%d(v variables) variables {\n%s%s%s}\n%s", p.number, programStart, p.body, programEnd, p.declarations)
}

// arguments returns a condition that holds of the call's arguments.
func (p *randomProgram) arguments() string {
	numbers := fmt.Sprintf("v.a == %d && v.b == %d && v.c == %d && v.d == %s", p.a, p.b, p.c, p.d)
	return fmt.Sprintf("%s && (v.x == (*plain)(v.y)) == %t", numbers, p.aliased)
}

// generator writes programs from the templates of the grammar.
type generator struct {
	*rand.Rand
	// deck has the statements that are next to be the subject of a program. So
	// each gets its turn, however rare it is by chance.
	deck     []template
	programs int
	names    int
	program  *randomProgram
}

// maxNesting is the depth from which templates do not nest any further.
const maxNesting = 3

// next returns a program with one statement from the deck among random ones.
func (g *generator) next() *randomProgram {
	if len(g.deck) == 0 {
		g.deck = slices.Clone(subjects)
		g.Shuffle(len(g.deck), func(i, j int) { g.deck[i], g.deck[j] = g.deck[j], g.deck[i] })
	}
	subject := g.deck[0]
	g.deck = g.deck[1:]

	extremes := []string{"0", "-7", "1 << 62", "1<<63 - 1", "-1 << 63"}
	p := &randomProgram{number: g.programs, loose: subject.loose}
	p.a, p.b, p.c = g.IntN(256), g.IntN(4), g.IntN(256)-128
	p.d = extremes[g.IntN(len(extremes))]
	p.aliased = g.IntN(8) == 0
	g.programs++
	g.program = p

	// A loose program is short: each further statement may hide a wrong result.
	others := 6
	if p.loose {
		others = g.IntN(3)
	}
	at := g.IntN(others/2 + 1)
	for i := range others + 1 {
		statement := subject
		if i != at {
			statement = g.pick("#T", 0)
		}
		p.body += g.instantiate(statement, 0) + "\n"
		p.body += "v.d += int64(v.a)\n" // a later statement may overwrite v.a
	}
	return p
}

// pick returns a template for a hole.
func (g *generator) pick(hole string, depth int) template {
	for {
		t := parts[hole][g.IntN(len(parts[hole]))]
		nests := strings.Contains(t.text, hole) || strings.Contains(t.text, "#B")
		if t.loose && !g.program.loose || nests && depth >= maxNesting-1 {
			continue
		}
		return t
	}
}

// instantiate returns the text of a statement, and adds its declarations to the
// program.
func (g *generator) instantiate(t template, depth int) string {
	g.names++
	suffix := fmt.Sprintf("_%d_%d", g.program.number, g.names)
	replacements := []string{"@", suffix}
	for i, choice := range t.choices {
		text := strings.ReplaceAll(g.fill(choice, depth), "@", suffix)
		replacements = append(replacements, fmt.Sprint("#", i+1), text)
	}
	names := strings.NewReplacer(replacements...)
	if t.declarations != "" {
		declarations := names.Replace(g.fill(t.declarations, depth))
		g.program.declarations += "\n" + declarations + "\n"
	}
	return names.Replace(g.fill(t.text, depth))
}

var hole = regexp.MustCompile(`#[A-Z]`)

func (g *generator) fill(text string, depth int) string {
	return hole.ReplaceAllStringFunc(text, func(name string) string {
		t := g.pick(name, depth)
		if name == "#T" {
			return g.instantiate(t, depth+1)
		}
		return g.fill(t.text, depth+1)
	})
}
