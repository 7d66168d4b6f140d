package locktest

import (
	"github.com/tenet-go/tenet/internal/check/protocols/lockmodel"
	"github.com/tenet-go/tenet/machine"
)

// Model is a configuration that is explored in code and, under the same name, in
// the specification.
type Model struct {
	// Name is the module of the model in spec/lock, without its extension.
	Name   string
	Config lockmodel.Config
	// Quick models are searched in tests, and for each injected bug. Deep
	// models are searched only by tenet verify --deep.
	Quick, Deep bool
}

var first, both = []machine.NodeID{1}, []machine.NodeID{1, 2}

// Models are the configurations in which the code is compared with its
// specification. A tick has 3 units, and clocks differ by one.
var Models = []Model{
	{Name: "MCUnlock", Quick: true, Config: lockmodel.Config{Gets: []int{1, 1}, Using: both, Unlocking: first, TTL: 1, Length: 3, Apart: 1, Until: 1}},
	{Name: "MCCrash", Quick: true, Config: lockmodel.Config{Gets: []int{1, 1}, Unlocking: first, TTL: 1, Length: 3, Apart: 1, Until: 3, Crashes: 1}},
	{Name: "MCClocks", Quick: true, Config: lockmodel.Config{Gets: []int{1, 2}, TTL: 1, Length: 3, Apart: 1, Until: 6}},
	{Name: "MCWrite", Config: lockmodel.Config{Gets: []int{1, 2}, Using: both, TTL: 1, Length: 3, Apart: 1, Until: 6}},
	{Name: "MCRenew", Deep: true, Config: lockmodel.Config{Gets: []int{2, 2}, TTL: 1, Length: 3, Apart: 1, Until: 6}},
}
