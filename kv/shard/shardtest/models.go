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

var (
	skew     = []Program{{Txn, keys(21), keys(11)}, {Txn, keys(11), keys(21)}}
	both     = Program{Txn, nil, keys(11, 21)}
	view     = Program{View, keys(21, 11), nil}
	snapshot = Program{Snapshot, keys(11, 21), nil}
	first    = Program{Txn, nil, keys(11)}
	second   = Program{Txn, nil, keys(21)}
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
	{Name: "MCView", Quick: true, Config: calm(2, []Program{view, {Txn, keys(11), keys(11, 21)}}, Recalls, CommitLate)},
	{Name: "MCEras", Quick: true, Config: calm(2, []Program{snapshot, first, second}, Recalls)},
	{Name: "MCThree", Config: calm(3, []Program{{Txn, nil, keys(11, 21, 31)}, {Txn, nil, keys(21, 31)}}, Waits, Aborts)},
	{Name: "MCTransfer", Config: calm(2, []Program{{Txn, keys(11, 21), keys(11, 21)}, {Txn, keys(21, 11), keys(11, 21)}}, Waits)},
	{Name: "MCAgain", Config: deadly(2, both)},
	{Name: "MCRescue", Deep: true, Config: deadly(1, view, both)},
	{Name: "MCFork", Deep: true, Config: calm(2, []Program{snapshot, first, second, view}, Recalls)},
	{Name: "MCCrossing", Deep: true, Config: calm(2, []Program{skew[0], skew[1], snapshot}, Recalls, CommitLate)},
}

// crowd returns the configuration of simulations: nine
// transactions on four keys in three shards.
func crowd(helpers int) Config {
	return Config{Shards: 3, Helpers: helpers, MaxEpoch: 1 << 20, Programs: []Program{
		{Txn, keys(11, 21), keys(11, 21)}, {View, keys(11, 21, 31), nil}, {Txn, keys(31), keys(21)},
		{Txn, keys(21, 12), keys(31)}, {Txn, nil, keys(11)}, {View, keys(31, 12, 11), nil},
		{Txn, nil, keys(12, 21, 31)}, {Txn, keys(31), keys(31)}, {Txn, keys(21, 11), nil},
	}, Shows: []string{AllReturn, Waits, Aborts, Recalls, CommitLate, Fenced, Rescued}}
}
