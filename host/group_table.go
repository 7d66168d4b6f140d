package host

import "github.com/tenet-go/tenet/machine"

// groupTable is a *groups.Table[Group]. With a field of that type, each package
// that can reach a Host would compile the table's generic methods again.
type groupTable interface {
	Get(id uint64) *Group
	Running() []*Group
	CheckStartable(id uint64) error
	Start(id uint64, g *Group, start func() error) error
	Close(id uint64, g *Group, storage machine.Durable)
	Block(id uint64) error
	Remove(id uint64)
	Summarize(id uint64)
}
