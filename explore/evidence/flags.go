package evidence

import (
	"flag"
	"fmt"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// MostNodes is the largest number of nodes of one role that a flag accepts.
const MostNodes = 64

// NodesVar registers a flag that lists nodes, such as 1,2.
func NodesVar(flags *flag.FlagSet, nodes *[]machine.NodeID, name string, byDefault []machine.NodeID, usage string) {
	*nodes = byDefault
	flags.Var((*nodesValue)(nodes), name, usage+", as a `list` such as 1,2")
}

type nodesValue []machine.NodeID

// Set implements flag.Value.
func (v *nodesValue) Set(s string) (err error) {
	*v, err = parseNodes(s)
	return err
}

// String implements flag.Value.
func (v *nodesValue) String() string {
	words := make([]string, len(*v))
	for i, id := range *v {
		words[i] = fmt.Sprint(id)
	}
	return strings.Join(words, ",")
}

func parseNodes(s string) ([]machine.NodeID, error) {
	if s == "" {
		return nil, nil
	}
	var nodes []machine.NodeID
	for _, word := range strings.Split(s, ",") {
		n, err := strconv.ParseUint(strings.TrimSpace(word), 10, 32)
		if err != nil {
			return nil, fmt.Errorf("%q is not a node ID: expected numbers separated by commas", word)
		}
		nodes = append(nodes, machine.NodeID(n))
	}
	return nodes, nil
}

// ScopesVar registers a flag that lists nodes for each client, such as 1,2/2,3.
func ScopesVar(flags *flag.FlagSet, scopes *[][]machine.NodeID, name string, byDefault [][]machine.NodeID, usage string) {
	*scopes = byDefault
	flags.Var((*scopesValue)(scopes), name, usage)
}

type scopesValue [][]machine.NodeID

// Set implements flag.Value.
func (v *scopesValue) Set(s string) error {
	*v = nil
	for _, scope := range strings.Split(s, "/") {
		nodes, err := parseNodes(scope)
		if err != nil {
			return err
		}
		*v = append(*v, nodes)
	}
	return nil
}

// String implements flag.Value.
func (v *scopesValue) String() string {
	words := make([]string, len(*v))
	for i := range *v {
		words[i] = (*nodesValue)(&(*v)[i]).String()
	}
	return strings.Join(words, "/")
}

// NetworkVar registers the flag --network.
func NetworkVar(flags *flag.FlagSet, network *explore.Network) {
	*network = explore.Unreliable
	flags.Var((*networkValue)(network), "network", "`kind` of network: unreliable (loses, duplicates, reorders), once (loses, reorders) or ordered")
}

type networkValue explore.Network

// Set implements flag.Value.
func (v *networkValue) Set(s string) error {
	for _, n := range []explore.Network{explore.Unreliable, explore.Once, explore.Ordered} {
		if n.String() == s {
			*v = networkValue(n)
			return nil
		}
	}
	return fmt.Errorf("expected unreliable, once or ordered")
}

// String implements flag.Value.
func (v *networkValue) String() string { return explore.Network(*v).String() }

// Between returns an error if the value of a flag is outside of its range.
func Between(name string, n, least, most int) error {
	if n < least || n > most {
		return fmt.Errorf("--%s %d: expected %d to %d", name, n, least, most)
	}
	return nil
}
