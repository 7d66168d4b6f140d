package shardtest

// Model is a configuration that is explored in code and, under the same name, in
// the specification.
type Model struct {
	// Name is the module of the model in spec/shard, without its extension.
	Name   string
	Config Config
	// Quick models are searched in tests, and for each injected bug. Deep
	// models are searched only by tenet verify --deep.
	Quick, Deep bool
}

func keys(all ...int) []int { return all }

func program(kind Kind, reads, writes []int) Program {
	return Program{Kind: kind, Reads: reads, Writes: writes}
}

// together returns p with its last n reads in one call.
func together(n int, p Program, stale ...int) Program {
	p.together, p.stale = n, stale
	return p
}

var (
	skew     = []Program{program(Txn, keys(21), keys(11)), program(Txn, keys(11), keys(21))}
	both     = program(Txn, nil, keys(11, 21))
	view     = program(View, keys(21, 11), nil)
	snapshot = program(Snapshot, keys(11, 21), nil)
	first    = program(Txn, nil, keys(11))
	second   = program(Txn, nil, keys(21))
)

// calm returns a configuration without errands and crashes.
func calm(shards int, programs []Program, shows ...string) Config {
	return Config{Shards: shards, Programs: programs, MaxEpoch: 1, Shows: append(shows, AllReturn)}
}

// deadly returns one with both.
func deadly(epochs uint64, programs ...Program) Config {
	return Config{Shards: 2, Programs: programs, Helpers: 1, MaxEpoch: epochs, Crashes: 1, Shows: []string{Fenced, Rescued, AllReturn}}
}

// Models are the configurations in which the code is compared with its
// specification.
var Models = []Model{
	{Name: "MCSkew", Quick: true, Config: calm(2, skew, Waits, Aborts)},
	{Name: "MCDeath", Quick: true, Config: deadly(1, both)},
	{Name: "MCView", Quick: true, Config: calm(2, []Program{view, program(Txn, keys(11), keys(11, 21))}, Recalls, CommitLate)},
	{Name: "MCEras", Quick: true, Config: calm(2, []Program{snapshot, first, second}, Recalls)},
	{Name: "MCKeys", Quick: true, Config: calm(2, []Program{together(2, view, 20), both}, Recalls)},
	{Name: "MCKeysInShard", Quick: true, Config: calm(2, []Program{
		together(2, program(Txn, keys(13, 11, 12), keys(11))), program(Txn, nil, keys(11, 12)),
	})},
	{Name: "MCKeysClaimed", Deep: true, Config: calm(2, []Program{together(2, program(Txn, keys(21, 11, 22), keys(11))), both}, Waits)},
	{Name: "MCKeysEras", Deep: true, Config: calm(2, []Program{snapshot, first, together(2, program(Txn, keys(11, 21), keys(21)), 10, 20)}, Recalls)},
	{Name: "MCThree", Config: calm(3, []Program{program(Txn, nil, keys(11, 21, 31)), program(Txn, nil, keys(21, 31))}, Waits, Aborts)},
	{Name: "MCTransfer", Config: calm(2, []Program{program(Txn, keys(11, 21), keys(11, 21)), program(Txn, keys(21, 11), keys(11, 21))}, Waits)},
	{Name: "MCAgain", Config: deadly(2, both)},
	{Name: "MCRescue", Deep: true, Config: deadly(1, view, both)},
	{Name: "MCFork", Deep: true, Config: calm(2, []Program{snapshot, first, second, view}, Recalls)},
	{Name: "MCCrossing", Deep: true, Config: calm(2, []Program{skew[0], skew[1], snapshot}, Recalls, CommitLate)},
}

// crowd returns the configuration of simulations: nine
// transactions on four keys in three shards.
func crowd(helpers int) Config {
	return Config{Shards: 3, Helpers: helpers, MaxEpoch: 1 << 20, Programs: []Program{
		program(Txn, keys(11, 21), keys(11, 21)), program(View, keys(11, 21, 31), nil), program(Txn, keys(31), keys(21)),
		together(2, program(Txn, keys(21, 12), keys(31)), 10), program(Txn, nil, keys(11)), together(3, program(View, keys(31, 12, 11), nil)),
		program(Txn, nil, keys(12, 21, 31)), program(Txn, keys(31), keys(31)), program(Txn, keys(21, 11), nil),
	}, Shows: []string{AllReturn, Waits, Aborts, Recalls, CommitLate, Fenced, Rescued}}
}
