package model

import "strings"

// This file has the closed lists of the words that each model accepts for its
// operations. Decode and the catalog both use them, and a test compares them
// with docs/reference/history-models.md.

// function is one operation of a model.
type function struct {
	op Op
	// usage is the usual name, followed by the argument and the result.
	usage string
	// others are the other names, separated by spaces.
	others string
}

// functions are all operations of a model.
type functions []function

// verbs returns the meaning of each name.
func (fs functions) verbs() verbs {
	meanings := verbs{}
	for _, f := range fs {
		usual, _, _ := strings.Cut(f.usage, " ")
		meanings[usual] = f.op
		for name := range strings.FieldsSeq(f.others) {
			meanings[name] = f.op
		}
	}
	return meanings
}

// lines returns the functions as in [Info.Operations].
func (fs functions) lines() []string {
	lines := make([]string, len(fs))
	for i, f := range fs {
		lines[i] = f.usage
		if f.others != "" {
			lines[i] += " (" + strings.ReplaceAll(f.others, " ", ", ") + ")"
		}
	}
	return lines
}

const (
	readWords    = "r load"
	writeWords   = "set w assign store"
	acquireWords = "lock try-lock trylock try-acquire"
	releaseWords = "unlock"
	heapInserts  = "add enqueue push put put-nowait offer heappush zadd"
	heapRemoves  = "remove dequeue poll pop take get get-nowait heappop"
)

var (
	registerRead  = function{Read, "read -> V", "get " + readWords}
	registerWrite = function{Write, "write V", "put " + writeWords}
	compareAndSet = function{CAS, "cas [OLD NEW]", "compare-and-set compare-and-swap compare-exchange"}

	registerFunctions    = functions{registerRead, registerWrite}
	casRegisterFunctions = functions{registerRead, registerWrite, compareAndSet}
	kvFunctions          = functions{
		{Read, "get -> V", "read " + readWords},
		{Write, "put V", "write " + writeWords},
		{Append, "append STRING", "concat"},
		compareAndSet,
		{kvDelete, "delete", "del remove"},
	}

	mutexFunctions       = functions{{Insert, "acquire", acquireWords}, {Remove, "release", releaseWords}}
	fencedMutexFunctions = functions{{Insert, "acquire -> TOKEN", acquireWords}, {Remove, "release", releaseWords}}
	semaphoreFunctions   = functions{
		{Insert, "acquire [N]", acquireWords + " wait down"},
		{Remove, "release [N]", releaseWords + " signal post up"},
	}

	counterFunctions = functions{
		{counterAdd, "add [N] [-> NEW]", "inc incr increment incrby incr-by"},
		{counterSub, "dec [N] [-> NEW]", "decr decrement sub subtract decrby decr-by"},
		{counterRead, "read -> N", "get r"},
	}
	bankFunctions = functions{
		{bankTransfer, "transfer {:from A :to B :amount N} or [A B N]", "move pay send"},
		{bankDeposit, "deposit {:account A :amount N} or [A N]", "credit"},
		{bankWithdraw, "withdraw {:account A :amount N} or [A N]", "debit"},
		{bankRead, "read -> {A N ...}, or read A -> N", "get balance balances audit"},
	}

	setFunctions = functions{
		{Insert, "add V [-> CHANGED]", "insert put sadd"},
		{Remove, "remove V [-> CHANGED]", "delete discard srem"},
		{Contains, "contains V -> BOOLEAN", "contains? has member sismember"},
		{ReadAll, "read -> #{V ...}", "get elements members smembers"},
	}
	listFunctions = functions{
		{Append, "append V", "add push write rpush"},
		{ReadAll, "read -> [V ...]", "get r lrange"},
	}

	enqueueFunction = function{Insert, "enqueue V", "enq add push put put-nowait offer send insert produce publish lpush rpush"}
	dequeueFunction = function{Remove, "dequeue -> V or nil or empty", "deq remove poll pop take get get-nowait receive recv consume lpop rpop"}
	peekFunction    = function{Read, peek + " -> V or nil or empty", ""}

	queueFunctions          = functions{enqueueFunction, dequeueFunction, peekFunction}
	unorderedQueueFunctions = functions{enqueueFunction, dequeueFunction}
	stackFunctions          = functions{
		{Insert, "push V", "add put put-nowait offer insert lpush rpush"},
		{Remove, "pop -> V or nil or empty", "remove poll take get get-nowait lpop rpop"},
		peekFunction,
	}
	priorityQueueFunctions = functions{
		{Insert, "insert V", heapInserts},
		{Remove, "delete-min -> V or nil or empty", "remove-min extract-min pop-min zpopmin " + heapRemoves},
		peekFunction,
	}
	maxPriorityQueueFunctions = functions{
		{Insert, "insert V", heapInserts},
		{Remove, "delete-max -> V or nil or empty", "remove-max extract-max pop-max zpopmax " + heapRemoves},
		peekFunction,
	}
)
