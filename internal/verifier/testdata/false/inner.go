//go:build proof

package generated

import "github.com/tenet-go/tenet/internal/proof"

type blockHolder struct{ block [4]byte }

// fails: may point to generated.blockHolder.block.0, and both are used
// false for: h := &blockHolder{[4]byte{1}}; sliceOfField(h, h.block[:])
//
//proof:theorem
func sliceOfField(h *blockHolder, rest []byte) {
	if h == nil || len(rest) == 0 {
		return
	}
	next := rest[0]
	h.block = [4]byte{}
	proof.Assert("clearing the block leaves the rest", rest[0] == next)
}

// fails: may point to [4]byte.0, and both are used
// false for: b := [][4]byte{{1}}; sliceOfElement(b, b[0][:])
//
//proof:theorem
func sliceOfElement(blocks [][4]byte, rest []byte) {
	if len(blocks) == 0 || len(rest) == 0 {
		return
	}
	next := rest[0]
	blocks[0] = [4]byte{}
	proof.Assert("clearing the block leaves the rest", rest[0] == next)
}

type gauge struct{ level, peak int }

// fails: may point to generated.gauge.level, and both are used
// false for: g := &gauge{level: 1}; pointerToField(g, &g.level)
//
//proof:theorem
func pointerToField(g *gauge, p *int) {
	if g == nil || p == nil {
		return
	}
	before := *p
	g.level = 0
	proof.Assert("the number stays", *p == before)
}

type meters int

// The pointer is in an interface, has a converted type, and is the one written.
//
// fails: may point to generated.gauge.peak, and both are used
// false for: all := []gauge{{}}; convertedPointer(all, (*meters)(&all[0].peak))
//
//proof:theorem
func convertedPointer(all []gauge, boxed any) {
	if p, _ := boxed.(*meters); p != nil && len(all) > 0 {
		before := all[0].peak
		*p = 1
		proof.Assert("the peak stays", all[0].peak == before)
	}
}

type panel struct {
	name  string
	gauge gauge
}

// fails: may point to generated.panel.gauge, and both are used
// false for: p := &panel{}; addressesAreCompared(p, &p.gauge)
//
//proof:theorem
func addressesAreCompared(p *panel, g *gauge) {
	if p != nil && g != nil {
		proof.Assert("the levels are apart", &p.gauge.level != &g.level)
	}
}

// fails: a pointer to an array that may overlap a slice
// false for: h := &blockHolder{}; arraysAreCompared(h, &h.block)
//
//proof:theorem
func arraysAreCompared(h *blockHolder, block *[4]byte) {
	if h != nil {
		proof.Assert("the arrays are apart", block != &h.block)
	}
}

func levelOf(g *gauge) *int { return &g.level }

//proof:trusted levelOf it has no effects, and its result is not nil
func findsLevel(g *gauge) *int {
	level := levelOf(g)
	proof.Assert("there is a level", level != nil)
	return level
}

// fails: may point to generated.panel.gauge.level, and both are used
// false for: resultPointsIntoVariable()
//
//proof:theorem
func resultPointsIntoVariable() {
	var p panel
	*levelOf(&p.gauge) = 1
	proof.Assert("the variable stays", p.gauge.level == 0)
}

//proof:theorem
func unrelatedUsesAreAccepted(g *gauge, levels []int, p *panel, name *string, names map[int]string) {
	if g == nil || len(levels) == 0 || p == nil || name == nil || names == nil {
		return
	}
	g.level = 1
	levels[0] = 2 // a slice cannot point to a field
	proof.Assert("the level stays", g.level == 1)

	// Both are only read, and nothing points into a map or a local variable.
	same := p.name == *name
	names[0] = "new"
	var own panel
	own.name = "new"
	proof.Assert("the names stay", same == (p.name == *name))
}

//proof:theorem
func inputsCannotPointIntoNewObjects(level *int, all []*gauge) {
	if level != nil && len(all) > 0 {
		all[0] = &gauge{level: 1}
		*level = 2
		proof.Assert("the new gauge stays", all[0].level == 1)
	}
}
