package explore

import "github.com/tenet-go/tenet/tla/value"

// Variable says from which parts of a global state a variable of the
// specification is made. The parts are tuples, and Element is the place of the
// value in them, counted from 0.
type Variable struct {
	Name    string
	Of      Source
	Element int
	// Node is the place in System.Nodes of the node for OfNode, and of the first
	// node for OfNodes.
	Node int
}

// Source says which parts of a global state make a variable.
type Source uint8

const (
	// OfGhost takes the value from the part of the client model.
	OfGhost Source = iota
	// OfNode takes the value from the part of one node.
	OfNode
	// OfNodes makes a tuple of the values of all nodes from the first one on.
	OfNodes
	// UnionOfNodes makes the union of the sets of all nodes. Only variables of
	// this kind may depend on the inbox of a node. Each envelope in it must
	// contribute the same elements, whatever else is there.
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
