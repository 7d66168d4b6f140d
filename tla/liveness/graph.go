package liveness

// Graph has the states 0 to len(Steps)-1.
type Graph struct {
	// Initial are the states in which paths begin.
	Initial []int
	// Steps are those that leave each state. A path can stay in a state only by a
	// step that leads back to it.
	Steps [][]Step
}

// Step is an edge of a Graph.
type Step struct {
	To int
	// Action is for the caller. The search does not read it.
	Action int
	Label  Label
}

// Label has a byte for each atom, which is 0 if the atom is false of a step. An
// atom about states describes the state that the step leaves.
type Label string

// Has reports whether an atom is true.
func (l Label) Has(atom int) bool { return l[atom] != 0 }
