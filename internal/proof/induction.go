package proof

import "github.com/tenet-go/tenet/machine"

// The exported methods of Kind are the theorems of an induction over the
// transitions of a cluster. Its hypothesis is that, for each node and key:
//
//   - the invariant of the node is true (Kind.invariant),
//   - so is all that is carried: the disk and what waits for it (Kind.carried),
//   - Network.Sent is true of each message that has left its sender, and
//   - nothing but a machine or a storage refers to the memory that it owns.
//
// Each theorem is given a part of that, and proves it for the next state. A node
// that has crashed is merely slow until it recovers. So is one that starts late.

// Builds covers New. Only the verifier can execute it.
func (k Kind[W, K]) Builds() {
	if k.New.prove != nil {
		k.New.prove()
	}
}

// Starts covers the first start of a node. It applies no rule, so all nodes can
// start in the same state of the rules.
func (k Kind[W, K]) Starts(n W, out *machine.Output, key K) {
	permit(assumptions, func() {
		Given(func() { n.isConfigured() })
		cleared(out)
		call(k.Begins, n)
	})
	k.configured(n)
	then := Now()
	confine(storageSide, nowhere, n.empty)
	memoryOf(k.StorageMemory, n).grewFrom(nowhere, then)
	k.recovers(n, out, key)
}

// Recovers covers a crash, which loses all that the host holds.
func (k Kind[W, K]) Recovers(n W, out *machine.Output, key K) {
	Given(func() {
		n.isRunning()
		k.carried(n, Held{}, key)
		k.invariant(n, key)
	})
	permit(assumptions, func() {
		cleared(out)
		call(k.Assumes, n)
	})
	k.configured(n)
	k.applying(n, Disk, func() { call(k.Crash, n) })
	k.recovers(n, out, key)
}

// configured says that a node has a Protocol from New.
func (k Kind[W, K]) configured(n W) {
	Given(func() { call(k.New.ensures, n.protocol()) })
	permit(assumptions, func() { call(k.Configured, n) })
}

func (k Kind[W, K]) recovers(n W, out *machine.Output, key K) {
	h := n.host()
	*h = Host{ID: h.ID, Epochs: h.Epochs}
	then := Now()
	confine(machineSide, nowhere, func() { n.recover(out) })
	untouched(then, n.storage())
	own := memoryOf(k.MachineMemory, n)
	own.grewFrom(nowhere, then)
	own.hasListsOf(n.machine())
	h.issue(out)
	permit(ghostWrites, func() { call2(k.Recovered, n, out) })

	disk := memoryOf(k.StorageMemory, n)
	disk.isHiddenFrom(n.machine())
	disk.isNotLent(out, k.MaxRecords)
	own.isNotLent(out, k.MaxRecords)
	k.invariant(n, key)
	k.carried(n, Held{}, key)
	k.emits(n, out, key)
}

// Steps covers any input.
func (k Kind[W, K]) Steps(n W, in machine.Input, out *machine.Output, held Held, key K) {
	var input machine.Input
	Given(func() {
		n.isRunning()
		input = unwrapped(in, k.Clocked) // the contract excludes a nil pointer
	})
	call2(k.Cases, n, input)
	Given(func() { k.invariant(n, key) })
	own := memoryOf(k.MachineMemory, n)
	message := k.offers(n, input, out)
	Given(func() {
		own.isHiddenFrom(out)
		own.isHiddenFrom(message)
	})
	k.expects(n, input, key)

	then := Now()
	Separately(func() {
		permit(ghostWrites, func() { call2(k.BeforeStep, n, input) })
		confine(machineSide, own, func() { n.step(in, out) })
		untouched(then, n.storage(), message, held.Write.Record, held.Send.Message, held.Reply.Result, held.Apply.Command)
		now := memoryOf(k.MachineMemory, n)
		now.grewFrom(own, then)
		now.hasListsOf(n.machine())
		now.isNotLent(out, k.MaxRecords)
	})
	if _, ok := input.(machine.Persisted); ok {
		n.host().Acknowledged++
	}
	n.host().issue(out)
	k.applying(n, Memory, func() { call3(k.Stepped, n, input, out) })
	Separately(func() {
		k.invariant(n, key)
		k.emits(n, out, key)
		// Carries does the rest: Stepped has applied no rule of the disk.
		carry(then, func() { k.carried(n, held, key) })
	})
}

// offers describes the inputs of a host. It returns the input's message, or nil.
func (k Kind[W, K]) offers(n W, in machine.Input, out *machine.Output) (m machine.Message) {
	h := n.host()
	permit(assumptions, func() { cleared(out) })
	switch in := in.(type) {
	case machine.Receive:
		Given(func() {
			m = in.Message
			if k.Network.Decoded != nil {
				m = k.Network.Decoded(m)
			}
			call(k.Network.Sent, Envelope{in.From, h.ID, m, h.Epochs})
		})
	case machine.Persisted:
		permit(assumptions, func() { hosted(h.Acknowledged < h.Synced && in.Seq == h.Acknowledged+1) })
		Given(func() { call2(k.Persisted, n, in.Seq) })
	}
	return m
}

// expects adds the invariant at the subject of an input, and the assumptions.
func (k Kind[W, K]) expects(n W, in machine.Input, key K) {
	permit(assumptions, func() {
		Assume("a node writes fewer than 2^63 batches", n.host().Issued < 1<<63)
		call(k.Assumes, n)
	})
	if k.Subject != nil {
		subject := k.Subject(n, in, key)
		Given(func() { k.invariant(n, subject) })
	}
	permit(assumptions, func() { call2(k.Expects, n, in) })
}

// Refuses covers Check, which must change nothing.
func (k Kind[W, K]) Refuses(n W, request machine.Request, key K) {
	Given(func() { k.invariant(n, key) })
	k.expects(n, request, key)
	var err error
	confine(neitherSide, nowhere, func() { err = n.check(request.Op) })
	if err != nil {
		k.Errors.holds(n, Refusal{request.Op, err}, err, key)
		Assert("an error with a rule stands for no other", !k.Errors.Ruled.Has(err) || !standsForOthers(err))
	}
}

// standsForOthers reports whether package errors would look beyond an error.
func standsForOthers(err error) bool {
	switch err.(type) { //nolint:errorlint // the methods of this very error are meant
	case interface{ Unwrap() error }, interface{ Unwrap() []error }, interface{ As(target any) bool }:
		return true
	}
	return false
}

// Syncs makes the oldest record in flight durable.
func (k Kind[W, K]) Syncs(n W, w Write, held Held, key K) {
	k.Records.Ruled.split(w.Record)
	Given(func() {
		n.isRunning()
		k.carried(n, held, key)
		k.invariant(n, key)
		k.isWritten(n, w, key)
	})
	h := n.host()
	permit(assumptions, func() {
		hosted(w.Seq-1 == h.Synced && w.Index == h.Partial)
		hosted(held.Write.Record == nil || held.Write.follows(w))
		call(k.Assumes, n)
	})
	Given(func() { k.invariant(n, k.Records.subject(w, key)) })
	own := memoryOf(k.StorageMemory, n)
	Given(func() { own.isHiddenFrom(w.Record) })

	then := Now()
	Separately(func() {
		permit(ghostWrites, func() { call2(k.BeforeSync, n, w) })
		var err error
		confine(storageSide, own, func() { err = n.add(w.Record) })
		Assert("the storage accepts the record", err == nil)
		untouched(then, n.machine(), w.Record, held.Write.Record, held.Send.Message, held.Reply.Result, held.Apply.Command)
		memoryOf(k.StorageMemory, n).grewFrom(own, then)
	})
	h.sync(w)
	k.applying(n, Disk, func() { call2(k.Synced, n, w) })
	if k.Epoch != nil {
		epoch := k.Epoch(n)
		Assert("an epoch only grows", epoch >= h.Epochs(h.ID))
		h.Epochs = h.Epochs.With(h.ID, epoch)
	}
	Separately(func() {
		k.invariant(n, key)
		k.pending(n, held, key)
	})
}

// Sends passes a message to the network.
func (k Kind[W, K]) Sends(n W, s machine.Send, held Held, key K) {
	if k.Messages.isEmpty() {
		return
	}
	release(k, k.Messages, n, s, s.Message, s.After, held, key)
	h := n.host()
	call(k.Network.Sent, Envelope{h.ID, s.To, s.Message, h.Epochs})
	if express, ok := s.Message.(machine.Express); ok {
		var copied machine.Message
		confine(neitherSide, nowhere, func() { copied, _ = express.Express() })
		if k.Messages.Harmless.Has(copied) {
			call(k.Network.Sent, Envelope{h.ID, s.To, copied, h.Epochs})
			return
		}
		Assert("a message overtakes others only as it is", copied == s.Message)
	}
}

// Answers passes a reply to a client.
func (k Kind[W, K]) Answers(n W, r machine.Reply, held Held, key K) {
	release(k, k.Replies, n, r, r.Result, r.After, held, key)
}

// Applies passes a command to the application.
func (k Kind[W, K]) Applies(n W, a machine.Apply, held Held, key K) {
	release(k, k.Commands, n, a, a.Command, a.After, held, key)
}

func release[W Member, K, E any](k Kind[W, K], o Outputs[W, K, E], n W, output E, data any, after machine.Seq, held Held, key K) {
	if o.isEmpty() {
		return
	}
	if o.Release != nil {
		o.Ruled.split(data)
	}
	subject := o.subject(output, key)
	Given(func() {
		k.invariant(n, key)
		k.invariant(n, subject)
		k.pending(n, held, key)
		o.holds(n, output, data, subject)
	})
	permit(assumptions, func() {
		hosted(after <= n.host().Synced || !o.waits(n, output))
		call(k.Assumes, n)
	})
	waited := k.waits(n, held)
	if o.Ruled.Has(data) {
		k.applying(n, Disk, func() { call2(o.Release, n, output) })
	}
	Separately(func() {
		k.invariant(n, key)
		k.pending(n, held, key)
		Assert("a release makes no other output due", !waited || k.waits(n, held))
	})
}

// Tolerates shows that other nodes keep the invariant true.
func (k Kind[W, K]) Tolerates(n W, later Epochs, key K) {
	k.survives(n, later, Anyone, func() { k.invariant(n, key) })
}

// Carries shows that other nodes, and the rules of the node's own steps, keep true
// what is carried.
func (k Kind[W, K]) Carries(n W, later Epochs, held Held, key K) {
	k.survives(n, later, Memory, func() {
		n.isRunning()
		k.carried(n, held, key)
	})
}

// survives shows that a fact stays true when the epochs of other nodes grow, and
// after a step of the rules whose owner is at most the given one.
//
//nolint:unparam // it takes AnyStep for a panic
func (k Kind[W, K]) survives(n W, later Epochs, most Owner, fact func()) {
	Given(fact)
	h := n.host()
	h.Epochs = raised(h.Epochs, later).With(h.ID, h.Epochs(h.ID))
	Separately(fact)
	step := AnyStep()
	if k.Network.Owner(step, h.ID) > most {
		return
	}
	call(k.Network.Lemmas, step)
	step.Take()
	Separately(fact)
}

// Delivers shows that a message stays true while it is in the network.
func (k Kind[W, K]) Delivers(e Envelope, later Epochs) {
	Given(func() { call(k.Network.Sent, e) })
	e.Epochs = raised(e.Epochs, later)
	call(k.Network.Sent, e)
	step := AnyStep()
	call(k.Network.Lemmas, step)
	step.Take()
	call(k.Network.Sent, e)
}

// raised returns any epochs that are not below the old ones.
func raised(old, some Epochs) Epochs {
	return func(id machine.NodeID) uint64 { return max(old(id), some(id)) }
}

// applying lets body write ghost state and apply rules. Those must be steps that
// Tolerates and Carries cover, at this node and at all others.
func (k Kind[W, K]) applying(n W, most Owner, body func()) {
	id := n.host().ID
	guarantee := func(step Step) {
		Assert("a step applies no rule of the disk", k.Network.Owner(step, id) <= most)
		Every(func(other machine.NodeID) {
			Assert("a node applies no rule that is reserved for another", other == id || k.Network.Owner(step, other) == Anyone)
		})
	}
	permit(ghostWrites, func() { obeying(guarantee, body) })
}

func (k Kind[W, K]) invariant(n W, key K) {
	n.isRunning()
	call2(k.Invariant, n, key)
}

// carried is true of the disk, and of the outputs that wait.
func (k Kind[W, K]) carried(n W, held Held, key K) {
	k.onDisk(n, held, key)
	if s := held.Send; s.Message != nil {
		k.Messages.held(n, s, s.Message, key)
	}
	if r := held.Reply; r.Result != nil {
		k.Replies.held(n, r, r.Result, key)
	}
	if a := held.Apply; a.Command != nil {
		k.Commands.held(n, a, a.Command, key)
	}
}

// pending is carried for outputs that may also be due.
func (k Kind[W, K]) pending(n W, held Held, key K) {
	k.onDisk(n, held, key)
	if s := held.Send; s.Message != nil {
		k.Messages.holds(n, s, s.Message, key)
	}
	if r := held.Reply; r.Result != nil {
		k.Replies.holds(n, r, r.Result, key)
	}
	if a := held.Apply; a.Command != nil {
		k.Commands.holds(n, a, a.Command, key)
	}
}

func (k Kind[W, K]) waits(n W, held Held) bool {
	return (held.Send.Message == nil || k.Messages.waits(n, held.Send)) &&
		(held.Reply.Result == nil || k.Replies.waits(n, held.Reply)) &&
		(held.Apply.Command == nil || k.Commands.waits(n, held.Apply))
}

func (k Kind[W, K]) onDisk(n W, held Held, key K) {
	call2(k.Stored, n, key)
	if 0 < held.Persisted && held.Persisted <= n.host().Synced {
		call2(k.Persisted, n, held.Persisted)
	}
	if held.Write.Record != nil {
		k.isWritten(n, held.Write, key)
	}
}

func (k Kind[W, K]) isWritten(n W, w Write, key K) {
	n.host().isInFlight(w)
	k.Records.held(n, w, w.Record, key)
}

// emits accounts for each output of a step. Timers need no account, because
// Steps covers any timer at any time.
func (k Kind[W, K]) emits(n W, out *machine.Output, key K) {
	Assert("a batch has at most MaxRecords records", len(out.Records) <= k.MaxRecords)
	for i := range k.MaxRecords {
		if i < len(out.Records) {
			k.isWritten(n, Write{out.Records[i], n.host().Issued, i, len(out.Records)}, key)
		}
	}
	Each(0, len(out.Sends), func(i int) { k.Messages.holds(n, out.Sends[i], out.Sends[i].Message, key) })
	Each(0, len(out.Replies), func(i int) { k.Replies.holds(n, out.Replies[i], out.Replies[i].Result, key) })
	Each(0, len(out.Applies), func(i int) { k.Commands.holds(n, out.Applies[i], out.Applies[i].Command, key) })
}

// call, call2 and call3 call a function of the declaration, unless it is nil.
func call[A any](f func(A), a A) {
	if f != nil {
		f(a)
	}
}

func call2[A, B any](f func(A, B), a A, b B) {
	if f != nil {
		f(a, b)
	}
}

func call3[A, B, C any](f func(A, B, C), a A, b B, c C) {
	if f != nil {
		f(a, b, c)
	}
}
