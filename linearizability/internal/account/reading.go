package account

import (
	"cmp"
	"strconv"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Reading is a history and a model without open questions.
type Reading struct {
	Answers Answers
	History *history.History
	Model   model.Model
	// InitWhy gives the reason if the model's initial state was inferred.
	InitWhy string
}

// Read returns h as the answers interpret it. Operations keep their positions,
// and are copied only if one changes.
func (a *Account) Read(h *history.History, answers Answers) Reading {
	r := Reading{Answers: answers, History: a.rewriteAll(h, &answers), Model: a.Model(answers)}
	inferrer, infers := r.Model.(model.Inferrer)
	if !infers || !a.subject.Infer {
		return r
	}
	inferred, why := inferrer.InferInit(r.History)
	if why != "" && answers[initial] == "default" && !a.checksSums(&answers) && !a.showsBlankStart(inferred, r.History) {
		return r
	}
	if why != "" && a.declines(inferred, &r) {
		return r
	}
	r.Model, r.InitWhy = inferred, why
	return r
}

// Model returns the model of a reading, without an inferred initial state.
func (a *Account) Model(answers Answers) model.Model {
	if a.builtIn == "mutex" && answers[results] == "token" {
		if fenced, err := model.New("fenced-mutex", model.Options{}); err == nil {
			return fenced
		}
	}
	if !a.checksSums(&answers) {
		return a.subject.Model
	}
	return model.WithSums(a.subject.Model, model.Sums{Before: answers[addResults] == "old", InferInit: answers[initial] == "inferred"})
}

func (a *Account) rewriteAll(h *history.History, answers *Answers) *history.History {
	read := h
	var op history.Operation
	everyResult := a.rewritesResults(answers) || answers[replies] == "decoded" || answers[scopes] == "keys"
	for i := range h.Operations {
		if !everyResult && h.Operations[i].Hint == history.NoHint {
			continue
		}
		op = h.Operations[i]
		if a.Rewrite(&op, answers); op == h.Operations[i] {
			continue
		}
		if read == h {
			read = clone(h)
		}
		read.Operations[i] = op
	}
	if read != h && len(h.SameClient) > 0 {
		rejoin(read, h)
	}
	return read
}

func (a *Account) rewritesResults(answers *Answers) bool {
	return a.repairs || answers[results] != "ignored" || a.checksSums(answers)
}

// Rewrite changes an observed operation to what the answers make of it.
func (a *Account) Rewrite(op *history.Operation, answers *Answers) {
	if a.arguments.offered() && answers[scopes] == "keys" {
		rewriteKey(op)
	}
	if op.Scope != nil && answers[scopes] == "keys" {
		rewriteScope(op)
	}
	if op.Status == history.OK && answers[replies] == "decoded" {
		a.rewriteReply(op)
	}
	applies := func(hint history.Hint, t topic, answer string) bool {
		return op.Hint == hint && answers[t] == answer && (!op.Defined || a.isChosen(t, answer))
	}
	switch {
	case applies(history.HintAbsent, notFound, "absent") && deletes(op.F):
		a.refuse(op)
	case applies(history.HintAbsent, notFound, "absent"):
		succeed(op, a.absent())
	case applies(history.HintRefused, refusals, "false"):
		a.refuse(op)
	case applies(history.HintAnswered, errorTexts, "ok"):
		succeed(op, op.Output)
	case applies(history.HintFailed, errorFields, "unknown"):
		forget(op)
	case op.Status == history.OK && a.rewritesResults(answers):
		a.rewriteResult(op, answers)
	}
}

func succeed(op *history.Operation, output history.Value) {
	if op.Status == history.Info {
		op.Return = op.Call + int64(op.Span)
	}
	op.Status, op.Output, op.Hint, op.Span = history.OK, output, history.NoHint, 0
	op.Defined = false
}

// refuse makes op an update that completed without effect.
func (a *Account) refuse(op *history.Operation) {
	absent := op.Hint == history.HintAbsent
	succeed(op, op.Output)
	switch {
	case a.HasOwner() || a.builtIn == "semaphore":
		op.Output = history.Bool(false)
	case absent || a.function(op.F).conditional:
		a.applyOutcome(op, notDone)
	case a.builtIn == "" && !a.ignores(op, op.Input, history.Bool(false)):
		op.Output = history.Bool(false)
	default:
		op.Status = history.Fail
	}
}

func forget(op *history.Operation) {
	op.Status, op.Output, op.Return, op.Hint = history.Info, history.Nil, history.Never, history.NoHint
}

// absent returns the result of a read that finds nothing.
func (a *Account) absent() history.Value {
	if a.builtIn == "counter" {
		return history.Int(0)
	}
	if a.builtIn == "kv" {
		return a.action(&history.Operation{F: "delete", Status: history.OK}).A
	}
	return history.Nil
}

func (a *Account) rewriteResult(op *history.Operation, answers *Answers) {
	f := a.byName[op.F]
	op.Output = a.repaired(op)
	switch {
	case f == nil:
	case a.checksSums(answers) && op.Output.Kind() == history.KindInt:
		a.rewriteSum(f, op, answers)
	case answers[results] == "token" && f.tokens.first != nil && op.Output == history.Int(0): // no token
		op.Output = history.Bool(false)
	case answers[results] == "outcome":
		a.applyOutcome(op, a.outcomeOfCall(f, op))
	case answers[results] == "previous" && a.maySwap(op) && f.swaps != nil && op.Output != op.Input:
		op.F, op.Input, op.Output = "cas", history.List(cmp.Or(op.Output, a.absent()), op.Input), history.Bool(true)
	case answers[results] == "previous" && deletes(op.F) && f.swaps != nil && op.Input.IsNil():
		op.F, op.Input, op.Output = "cas", history.List(cmp.Or(op.Output, a.absent()), a.absent()), history.Bool(true)
	case answers[results] == "previous" && f.conditional && op.Output != op.Input:
		if action := a.action(op); action.Op == model.CAS || action.Op == model.Read {
			op.Output = history.Bool(op.Output == action.A)
		}
	}
}

// outcomeOfCall returns what the result of op says, if the model drops it.
func (a *Account) outcomeOfCall(f *function, op *history.Operation) outcome {
	counts := op.Output.Kind() == history.KindInt && f.counts()
	switch {
	case op.Output.IsNil() && op.Hint == history.NoHint && f.nilRefuses():
		return notDone
	case isBlank(op.Output), isAcknowledgment(op.Output), op.Output == op.Input && !counts,
		op.Output == history.Int(0) && !a.zeroRefuses(f), !a.ignores(op, op.Input, history.Nil):
		return unrelated
	}
	return f.outcomeOf(op.Output)
}

func (a *Account) applyOutcome(op *history.Operation, o outcome) {
	switch {
	case o == unrelated:
	case o == unknown:
		forget(op)
	case !a.ignores(op, op.Input, history.Bool(o == done)):
		op.Output = history.Bool(o == done)
	case o == done && a.builtIn == "kv" && deletes(op.F):
		op.F, op.Output = "delete-existing", history.Bool(true)
	case o == done:
	case a.builtIn == "kv" && deletes(op.F): // it found nothing to delete
		op.F, op.Input, op.Output = "get", history.Nil, a.absent()
	default:
		op.Status = history.Fail
	}
}

// Rules appends an entry for each kind of operation, which says how the answers and
// the evidence so far treat it. The entry is empty until such an operation is
// observed, and keeps its position. A check of the operations so far thus holds
// for any answers and later evidence that leave its nonempty entries unchanged.
func (a *Account) Rules(rules []string, answers *Answers) []string {
	rule := func(observed, applies bool) {
		entry := ""
		if observed {
			entry = strconv.FormatBool(applies)
		}
		rules = append(rules, entry)
	}
	sums, _ := a.chosen.Answer(topics[addResults])
	rules = append(rules, answers[addResults], answers[initial], answers[scopes]) // these affect every operation
	rule(true, answers[results] == "token")
	rule(true, sums == "" && a.hasSums())
	rule(a.hints[history.HintAbsent].first != nil, answers[notFound] == "absent")
	rule(a.hints[history.HintRefused].first != nil, answers[refusals] == "false")
	rule(a.hints[history.HintFailed].first != nil, answers[errorFields] == "unknown")
	rule(a.hints[history.HintAnswered].first != nil, answers[errorTexts] == "ok")
	for f := range forms {
		returned, decodes := a.replies.returned[f] != nil, answers[replies] == "decoded" && a.replies.example(f) != nil
		rule(returned, decodes)
		if f == quoted || f == envelope {
			rule(returned, decodes && a.replies.writesIntegers)
		}
	}
	isOutcome, isPrevious := answers[results] == "outcome", answers[results] == "previous"
	for _, f := range a.functions {
		rule(f.sums.results.some, sums == "" && f.sums.likely())
		rule(true, isPrevious && (f.conditional || f.swaps != nil))
		rule(f.telling != nil || f.existed != nil || f.affirms, isOutcome)
		rule(f.zero != nil, isOutcome && a.zeroRefuses(f))
		rule(f.empty != nil, isOutcome && f.nilRefuses())
		rule(f.echoesZero, isOutcome && f.counts() && a.zeroRefuses(f))
		rule(f.echoesOne, isOutcome && f.counts())
	}
	return rules
}

// rejoin continues the process of a client after each operation whose outcome is
// unknown in the recorded history, but known in h. The reader has given such a
// client a new process, which would end its session.
func rejoin(h, recorded *history.History) {
	process := map[int64]int64{}
	last := map[int64]*history.Operation{} // by client: the operation to continue from
	for i := range h.Operations {
		op := &h.Operations[i]
		client, additional := h.SameClient[op.Process]
		if !additional {
			client = op.Process
		}
		if _, seen := process[op.Process]; !seen {
			process[op.Process] = op.Process
			if before := last[client]; before != nil && before.Return < op.Call {
				process[op.Process] = before.Process
				delete(last, client)
			}
		}
		op.Process = process[op.Process]
		if op.Status != history.Info && recorded.Operations[i].Status == history.Info {
			last[client] = op
		}
	}
}
