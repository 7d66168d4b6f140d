// Package proof is the vocabulary in which proofs of Go code are written. A
// proof is ordinary Go beside the code that it describes, in files proof*.go
// with the build tag "proof". The verifier (internal/verifier) executes it
// symbolically, for all arguments: pointers may be nil or equal, and slices may
// overlap. Calls are inlined, and branches are merged where they meet. A proof
// also runs as compiled code, with a Runtime.
//
// [docs/check/code-proofs.md] says what is proved and trusted.
// [docs/internals/verifier.md] describes the method, and how to read a failure.
//
// # Directives
//
// Directives in doc comments tell the verifier what a function is for. F is a
// function as go/ssa names it, such as (*log).term or pending.Resolve.
//
//	//proof:node           it declares a Kind of node; prove all theorems of that
//	//proof:invariant      it declares a state machine, and is true between its calls
//	//proof:initial F      it calls F, whose result must have the invariant
//	//proof:transition F   it calls the method F, which must keep the invariant
//	//proof:outside F WHY  F may change the state too; list that as an assumption
//	//proof:theorem        prove it for all arguments; it may call the code
//	//proof:lemma          prove it once; a call proves its Given, and assumes the rest
//	//proof:axiom WHY      a lemma that is listed as an assumption, and not proved
//	//proof:loop F N       the invariant of the Nth loop of F
//	//proof:contract F     prove it once, and use it in place of F
//	//proof:trusted F WHY  use it in place of F, and list it as an assumption
//	//proof:around F       run it in place of F, which it calls
//	//proof:split F        prove each branch of F as a case of its own
//	//proof:wraps F        integers may wrap around in F
//	//proof:uncalled F     no host calls this method, which may change a node
//	//proof:unreachable F CONDITION
//	                       no theorem takes this branch; the comment says why
//
// # Proving a node
//
// A function with the directive proof:node returns a [Kind]. The functions of a
// Kind get the machine, its storage, the counters of its host, and the ghost
// state. The shortest example is paxos/proof_acceptor.go:
//
//	type acceptorNode struct {
//		proof.Node[*Protocol, *Acceptor, *AcceptorStorage]
//		future[AcceptorStorage] // ghost state
//	}
//
//	//proof:node
//	func acceptor() proof.Kind[*acceptorNode, none] {
//		return proof.Kind[*acceptorNode, none]{
//			Network:   network(), // what messages say, and who owns which rule
//			Invariant: (*acceptorNode).invariant,
//			Stepped:   (*acceptorNode).stepped, // updates the ghost state
//			Synced:    (*acceptorNode).synced,  // applies a durable record's rule
//			Messages: proof.Outputs[*acceptorNode, none, machine.Send]{
//				Ruled:    proof.List(Promise{}, Accepted{}, Decision{}),
//				Harmless: proof.List(Reject{}, Inquiry{}),
//				Rule:     (*acceptorNode).sends,
//			},
//			...
//		}
//	}
//
// Then fill in the functions:
//
//   - An invariant is a function that calls [Assert]. It is assumed before a
//     transition, and proved after it. [Each] and [Every] quantify assertions,
//     and [Forall], [Exists], [All] and [Some] quantify conditions.
//   - [Holds] reads the state of the TLA+ rules, and [Use] assumes one of their
//     proved invariants. [Rule] takes a step of the rules, whose guards become
//     obligations. Call it in Stepped, Synced, Crash or Release.
//   - Ghost state goes into fields beside the [Node], such as a [Map].
//   - [Assume] states what nothing proves, and [Constructs] what New ensures.
//     An axiom can link the code to a constant of the rules.
//   - If the proof fails for a branch that no theorem takes, copy the
//     proof:unreachable line from the failure, and give the reason above it.
//   - If the solver reaches its limit, make its problems smaller with
//     proof:split, [Split], [Separately], [Aside], [Hide] and [Whichever].
//
// A machine or a storage may write an object that it has just allocated, or one
// of a type that nothing else can reach. For any other slice, call [Own] in
// MachineMemory or StorageMemory. The verifier proves that the owner has
// allocated that memory itself, and that no output refers to it. For example,
// Raft owns only the spare capacity of its log, so messages and records may
// share the entries.
//
// # Proving a state machine
//
// A type whose values change only in its methods needs no Kind. Its proof has
// three sorts of function, each with a pointer to the ghost state as its last
// parameter:
//
//   - proof:invariant asserts what is true between calls. The verifier assumes
//     it before each transition, and proves it afterwards.
//   - proof:initial calls the constructor once, with any arguments.
//   - proof:transition calls a method once, with any arguments, and asserts
//     claims about the call. It may use Assume only before the call.
//
// The verifier then looks at every other exported function of the package that
// handles the type. If one may write to memory that the invariant depends on,
// or hand out such memory, the proof fails until the function is a transition
// or proof:outside lists it. That is decided by types, so a function that only
// makes a copy may have to be listed too. A transition's parameters and results
// cannot refer to the state. The verifier does not check that a transition
// keeps the state out of interface values.
//
// The proof may be in another package than the type, as that of machine.Queue
// is. The verifier then looks at the functions of the type's package.
//
// Ghost fields that nothing constrains are arbitrary. So a proof can follow one
// command or one lock, and needs no quantifier over all of them.
//
// # Loops
//
// Loops are proved by induction. Only a range over a constant length of at most
// 16 is unrolled. The verifier infers what a loop writes, and the bounds of a
// range. Anything else needs an invariant, whose parameters are bound by name
// to the variables of the function or its callers. The parameter done is the
// number of completed iterations, and x0 is the value of x on entry.
//
//	//proof:loop (*Proposer).decide 1
//	func replies(value string, out *machine.Output) {
//		proof.Each(0, len(out.Replies), func(i int) {
//			proof.Assert("all replies have the learned value", out.Replies[i].Result == Chosen{value})
//		})
//	}
//
// A range over a function has no loop of its own. Its invariant belongs to the
// loop in the iterator, and applies wherever its parameters can be bound (see
// kv/proof_steps.go).
//
// # Contracts
//
// A contract calls its function once. What it asserts before the call is the
// precondition, and what it asserts after the call is the postcondition.
// [Modifies], [ModifiesAll] and [ModifiesFields] list what the function may
// write. In the proof of a state machine, that includes the ghost state which
// a proof:around or a model updates during the call.
//
// A contract may have further parameters, such as one arbitrary key of a table
// (see twopc/proof_table.go). It is proved for all their values, and each call
// binds them by name to the variables of a caller. A call with a pointer to a
// field is refused if the function could keep that pointer, or reach the field
// in another way.
//
// # Supported Go
//
// Integers must not overflow or lose bits in a conversion, except in a function
// that proof:wraps names. Strings have only equality and length.
//
// Maps may have integers, strings or Booleans as keys. The verifier knows each
// change of a map's length. Of an arbitrary map's length, it knows only that a
// map with a key is not empty.
//
// Channels, goroutines, recover, floating-point numbers, and standard functions
// without a model are refused unless they are unreachable. The verifier also
// refuses what it does not model exactly:
//
//   - a defer in a loop or of a builtin, and a return that may or may not follow
//     a defer
//   - a range over a map, because Go leaves its order open
//   - a map literal whose keys may be equal, for the same reason
//   - an access through a pointer to an array that may overlap a slice, such as
//     a parameter of the theorem
//   - using both an unknown pointer or slice and a field or array that it may
//     point to, such as *p and c.n, if one of them is written or their
//     addresses are compared
//   - clear, a map in a package variable, and a map in the machine of a node
//   - an output, other than an error, whose type contains an interface
//   - a statement in which a call may change an operand, if Go leaves their
//     order open
//   - printing a value whose String or Error method may write to memory
//   - storing a pointer to a field or to a local variable in an object
//   - reading a package variable that some code may assign
//   - a loop that may not end, in a quantifier, a search, a hypothesis or a
//     loop invariant
//   - lemmas and contracts that use each other in a cycle
//
// # Working on a proof
//
//	go run -C internal/verifier . -run acceptorSteps -v ./paxos
//
// The flags -run and -case select a part of a proof, and -v lists the cases and
// the slow obligations. A partial proof does not check the unreachable
// branches. With -cache FILE, the verifier skips each goal that has followed
// before from some of the present facts. CI proves without the cache.
//
// When a proof is complete, add its package to [Proved], so that tenet verify
// runs it. If it has no Kind, also add it to [WithoutNodes]. CI then needs:
//
//   - the package in the table of services of [docs/reference/evidence.md]
//   - its assumptions in internal/verifier/testdata/assumptions, and in
//     [docs/reference/proof-assumptions.md]
//   - a test TestTheoremsHoldInRuns, like that in paxos/proof_explored_test.go
//     for a node, or in lock/proof_runs_test.go for a state machine
//   - its testdata/proof/expected.txt, and a recorded result of the deep check
//     proof/bugs/PACKAGE
//
// [docs/check/code-proofs.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/code-proofs.md
// [docs/internals/verifier.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/verifier.md
// [docs/reference/evidence.md]: https://github.com/tenet-go/tenet/blob/main/docs/reference/evidence.md#services
// [docs/reference/proof-assumptions.md]: https://github.com/tenet-go/tenet/blob/main/docs/reference/proof-assumptions.md
package proof
