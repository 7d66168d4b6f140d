// Package proof is the vocabulary in which proofs of Go code are written. A
// proof is ordinary Go beside the code that it describes, in files proof*.go
// with the build tag "proof". The verifier (internal/verifier) executes it
// symbolically, for all arguments: pointers may be nil or equal, and slices may
// overlap. Calls are inlined, and branches are merged where they meet. A proof
// also runs as compiled code, with a Runtime.
//
// [docs/check/code-proofs.md] says what is proved and trusted.
// [docs/reference/writing-proofs.md] shows how to prove a node or a state machine,
// and lists the Go that is supported.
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
// [docs/check/code-proofs.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/code-proofs.md
// [docs/internals/verifier.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/verifier.md
// [docs/reference/writing-proofs.md]: https://github.com/tenet-go/tenet/blob/main/docs/reference/writing-proofs.md
package proof
