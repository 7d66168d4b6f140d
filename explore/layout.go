package explore

import "github.com/tenet-go/tenet/tla/value"

// Variable maps a variable of the specification to the parts of a global state
// (see [Abstraction]). Each part is a tuple, and Element is the index of the
// variable's value in it, from 0.
type Variable struct {
	Name    string
	Of      Source
	Element int
	// Node is an index into System.Nodes: the node for OfNode, or the first
	// node for OfNodes.
	Node int
}

// Source selects the parts of a global state that a variable is built from.
type Source uint8

const (
	// OfGhost takes the value from the part of the client model.
	OfGhost Source = iota
	// OfNode takes the value from the part of one node.
	OfNode
	// OfNodes builds a tuple with one value per node, starting at
	// Variable.Node.
	OfNodes
	// UnionOfNodes builds the union of one set per node. Only variables of this
	// kind may depend on a node's inbox. An envelope must contribute the same
	// elements regardless of the other envelopes in the inbox.
	UnionOfNodes
)

// join makes the value of the variable.
func (v *Variable) join(nodes []value.Value, ghost value.Value) value.Value {
	switch v.Of {
	case OfGhost:
		return ghost.Element(v.Element)
	case OfNode:
		return nodes[v.Node].Element(v.Element)
	case OfNodes, UnionOfNodes:
	}
	all := make([]value.Value, len(nodes))
	for i, n := range nodes {
		if v.Of == UnionOfNodes || i >= v.Node {
			all[i] = n.Element(v.Element)
		}
	}
	if v.Of == UnionOfNodes {
		return value.Union(all...)
	}
	return value.Tuple(all[v.Node:]...)
}

// Join returns an Abstraction.Join for these variables.
func Join(variables []Variable) func(nodes []value.Value, ghost value.Value) value.State {
	return func(nodes []value.Value, ghost value.Value) value.State {
		fields := make([]value.Field, len(variables))
		for i := range variables {
			fields[i] = value.Field{Name: variables[i].Name, Value: variables[i].join(nodes, ghost)}
		}
		return value.NewState(fields...)
	}
}
