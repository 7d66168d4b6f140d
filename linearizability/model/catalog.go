package model

// Info describes a model for help texts.
type Info struct {
	// Name is the argument for New.
	Name string
	// Summary describes the object in one line.
	Summary string
	// Operations lists the functions that the model understands, each with its
	// argument and result, and in parentheses other names of the same function.
	Operations []string
}

// entry is a model of the catalog.
type entry struct {
	info  Info
	takes takes
	build func(Options) Model
}

// takes says which options a model takes.
type takes uint8

const (
	takesInit takes = 1 << iota
	initIsInt
	takesCAS
	takesPermits
	takesNilReads
	takesBalances
)

// entries holds the models in the order in which help texts list them.
var entries = []entry{
	{
		Info{"register", "a cell that holds one value", registerFunctions.lines()},
		takesInit | takesNilReads, newRegister,
	},
	{
		Info{"cas-register", "a register with compare-and-set", casRegisterFunctions.lines()},
		takesInit | takesCAS | takesNilReads, newCASRegister,
	},
	{
		Info{"multi-register", "several registers that transactions read and write at once", []string{
			"txn [[:read K V] [:write K V] ...] (also :r, :w)", "read -> {K V ...}", "write {K V ...}",
		}},
		takesInit | takesNilReads, newMultiRegister,
	},
	{
		Info{"kv", "a key-value store; each key (:key, or [key value] with --independent) is checked alone", append(kvFunctions.lines(),
			"put-if-absent V -> BOOLEAN", "put-if-version [VERSION V] -> BOOLEAN or {:version NEW}",
			"put-if-revision [REVISION V] -> BOOLEAN or {:version NEW}", "get-versioned -> [V VERSION]", "delete-existing -> BOOLEAN",
		)},
		takesInit | takesCAS | takesNilReads, newKV,
	},
	{
		Info{"mutex", "a lock that only its holder can release", mutexFunctions.lines()},
		0, newMutex,
	},
	{
		Info{"fenced-mutex", "a mutex whose acquisitions return growing integers", fencedMutexFunctions.lines()},
		0, newFencedMutex,
	},
	{
		Info{"reentrant-mutex", "a mutex that its holder may acquire again, and must release as often", mutexFunctions.lines()},
		0, newReentrantMutex,
	},
	{
		Info{"semaphore", "a number of permits; anyone may release one that is taken", semaphoreFunctions.lines()},
		takesPermits, newSemaphore,
	},
	{
		Info{"counter", "an integer of 64 bits to add to, which wraps", counterFunctions.lines()},
		takesInit | initIsInt, newCounter,
	},
	{
		Info{"bank", "accounts whose balances show every transfer that succeeded", bankFunctions.lines()},
		takesInit | takesBalances, newBank,
	},
	{
		Info{"set", "a set of values", setFunctions.lines()},
		0, newSet,
	},
	{
		Info{"queue", "a queue: first in, first out", queueFunctions.lines()},
		0, newQueue,
	},
	{
		Info{"unordered-queue", "a queue that returns its elements in any order", unorderedQueueFunctions.lines()},
		0, newUnorderedQueue,
	},
	{
		Info{"stack", "a stack: last in, first out", stackFunctions.lines()},
		0, newStack,
	},
	{
		Info{"priority-queue", "a priority queue: least first", priorityQueueFunctions.lines()},
		0, newPriorityQueue,
	},
	{
		Info{"max-priority-queue", "a priority queue: greatest first", maxPriorityQueueFunctions.lines()},
		0, newMaxPriorityQueue,
	},
	{
		Info{"list", "a list that only grows", listFunctions.lines()},
		0, newList,
	},
	{
		Info{"etcd", "etcd's key-value store, as its robustness tests record it", []string{
			"range {\"key\" K ...}", "txn {\"if\" [...] \"then\" [...] \"else\" [...]}",
			"leaseGrant {\"lease\" ID}", "leaseRevoke {\"lease\" ID}", "compact {\"revision\" R}", "defragment",
		}},
		0, newEtcd,
	},
}

// Names returns the names of all models.
func Names() []string {
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.info.Name
	}
	return names
}

// Catalog describes all models, in the order of Names.
func Catalog() []Info {
	infos := make([]Info, len(entries))
	for i, e := range entries {
		infos[i] = e.info
	}
	return infos
}
