package workload

import (
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
)

// kafka checks Maelstrom's kafka workload, which is jepsen.tests.kafka without
// transactions. Each key is a log. A send is [[:send key message]] and returns
// [[:send key [offset message]]]; a poll returns [[:poll {key [[offset message]
// ...]}]]. Offsets may be sparse, and no message is sent to a key twice.
//
// These are violations:
//
//   - inconsistent-offsets: two messages have the same offset;
//   - duplicate: one message has two offsets;
//   - unexpected, aborted-read: a poll returns a message that had not been sent,
//     or whose send failed;
//   - lost-write: an acknowledged message is never polled, but a later one is;
//   - poll-skip, nonmonotonic-poll: a consumer skips a known offset, or does not
//     advance, within one poll or from one poll to the next;
//   - nonmonotonic-send: the offsets of a producer do not increase.
//
// A consumer's position is unknown after a poll that did not succeed, and
// always with subscribe. After an assign it may return to the start of a log.
//
// If the newest acknowledged messages are never polled, the history cannot tell
// loss from delay. The verdict is then undecided, whereas Maelstrom fails the
// run.
var kafka = check{
	name:        "kafka",
	description: "logs keep each acknowledged message at one offset, and polls neither skip nor repeat messages",
	functions:   []string{"send", "poll", "assign", "subscribe", "crash", "debug-topic-partitions"},
	judge:       judgeKafka,
}

// entry is a message at an offset of a log, as one operation saw it.
type entry struct {
	key, message history.Value
	offset       int64
	op           int32
}

func (e entry) String() string {
	return fmt.Sprintf("message %s at offset %d of key %s", brief(e.message), e.offset, brief(e.key))
}

// topic is what the history shows of one log.
type topic struct {
	sends     map[history.Value]int32 // the send of each message
	byOffset  map[int64]entry         // the first observation
	byMessage map[history.Value]entry
	polled    map[history.Value]bool
	highest   entry   // that was polled
	offsets   []int64 // all known ones, sorted
}

type kafkaPass struct {
	*run
	topics  map[history.Value]*topic
	entries map[int32][]entry // of each successful send and poll
	// reported holds the entries with a finding, without their operations, so
	// that repeated polls do not repeat a finding.
	reported map[entry]bool
}

func judgeKafka(r *run) error {
	p := &kafkaPass{run: r, topics: map[history.Value]*topic{}, entries: map[int32][]entry{}, reported: map[entry]bool{}}
	for _, i := range r.ops {
		if err := p.decode(i); err != nil {
			return err
		}
	}
	for _, i := range r.ops {
		for _, e := range p.entries[i] {
			p.observe(e)
		}
	}
	for _, t := range p.topics {
		t.offsets = slices.Sorted(maps.Keys(t.byOffset))
	}
	p.judgeClients()
	p.judgeDelivery()
	return nil
}

func (p *kafkaPass) topic(key history.Value) *topic {
	if p.topics[key] == nil {
		p.topics[key] = &topic{sends: map[history.Value]int32{}, byOffset: map[int64]entry{}, byMessage: map[history.Value]entry{}, polled: map[history.Value]bool{}}
	}
	return p.topics[key]
}

// microOps returns the arguments of each element of [[f argument ...] ...].
func microOps(v history.Value, f string, arguments int) (all [][]history.Value, ok bool) {
	for _, micro := range v.Elems() {
		parts := micro.Elems()
		if len(parts) != arguments+1 {
			return nil, false
		}
		if name, _ := parts[0].Text(); name != f {
			return nil, false
		}
		all = append(all, parts[1:])
	}
	return all, len(all) > 0
}

// decode records the messages that operation i sends, and the entries that it
// returns.
func (p *kafkaPass) decode(i int32) error {
	op := p.op(i)
	switch {
	case op.F == "send":
		return p.decodeSend(i)
	case op.F != "poll" || op.Status != history.OK:
		return nil
	}
	polls, ok := microOps(p.result(i), "poll", 1)
	for _, poll := range polls {
		ok = ok && (poll[0].Kind() == history.KindMap || poll[0].IsNil())
		for _, log := range poll[0].Entries() {
			ok = ok && (log.Value.Kind() == history.KindList || log.Value.IsNil())
			for _, pair := range log.Value.Elems() {
				ok = ok && p.addEntry(i, log.Key, pair)
			}
		}
	}
	if !ok {
		return p.errorf(i, "poll: expected [[:poll {key [[offset message] ...]}]], found %s", brief(op.Output))
	}
	return nil
}

func (p *kafkaPass) decodeSend(i int32) error {
	op := p.op(i)
	sends, ok := microOps(op.Input, "send", 2)
	if !ok {
		return p.callErrorf(i, "send: expected [[:send key message]], found %s", brief(op.Input))
	}
	done, _ := microOps(p.result(i), "send", 2)
	for k, send := range sends {
		t := p.topic(logKey(send[0]))
		if first, twice := t.sends[send[1]]; twice {
			return p.callErrorf(i, "send of %s: expected messages that are unique within a key, but %s sent it too", brief(send[1]), p.name(first))
		}
		t.sends[send[1]] = i
		if op.Status == history.OK && (len(done) != len(sends) || done[k][0] != send[0] || !p.addEntry(i, send[0], done[k][1]) || p.entries[i][k].message != send[1]) {
			return p.errorf(i, "send: expected [[:send key [offset message]]] with the key and message that were sent, found %s", brief(op.Output))
		}
	}
	return nil
}

// logKey makes 7 and "7" the same key, since JSON has only strings as map keys.
func logKey(key history.Value) history.Value {
	if key.Kind() == history.KindInt {
		return history.String(key.String())
	}
	return key
}

// addEntry adds a pair [offset message], and reports whether it is one.
func (p *kafkaPass) addEntry(i int32, key, pair history.Value) bool {
	parts := pair.Elems()
	if len(parts) != 2 {
		return false
	}
	offset, isInt := parts[0].Int()
	p.entries[i] = append(p.entries[i], entry{logKey(key), parts[1], offset, i})
	return isInt
}

// observe compares an entry with the sends and with the earlier entries.
func (p *kafkaPass) observe(e entry) {
	t := p.topic(e.key)
	find := func(kind string, other int32, format string, args ...any) {
		if once := (entry{e.key, e.message, e.offset, none}); !p.reported[once] {
			p.reported[once] = true
			p.find(kind, []int32{other, e.op}, "%s returned %s, but %s", p.name(e.op), e, fmt.Sprintf(format, args...))
		}
	}
	if first, known := t.byOffset[e.offset]; !known {
		t.byOffset[e.offset] = e
	} else if first.message != e.message {
		find("inconsistent-offsets", first.op, "%s has message %s there", p.name(first.op), brief(first.message))
	}
	if first, known := t.byMessage[e.message]; !known {
		t.byMessage[e.message] = e
	} else if first.offset != e.offset {
		find("duplicate", first.op, "%s has it at offset %d", p.name(first.op), first.offset)
	}
	if p.op(e.op).F != "poll" {
		return
	}
	if len(t.polled) == 0 || e.offset > t.highest.offset {
		t.highest = e
	}
	t.polled[e.message] = true
	switch send, sent := t.sends[e.message]; {
	case !sent || p.op(send).Call > p.op(e.op).Return:
		find("unexpected", e.op, "no client had sent it")
	case p.op(send).Status == history.Fail:
		find("aborted-read", send, "%s failed", p.name(send))
	}
}

// client is the position of a process in each log.
type client struct {
	sent, polled map[history.Value]entry
	assigned     map[history.Value]bool // keys that were assigned again since their last poll
	subscribed   bool
}

// judgeClients checks the order of the offsets that each process sees.
func (p *kafkaPass) judgeClients() {
	clients := map[int64]*client{}
	for _, i := range p.ops {
		op := p.op(i)
		c := clients[op.Process]
		if c == nil {
			c = &client{sent: map[history.Value]entry{}, polled: map[history.Value]entry{}}
			clients[op.Process] = c
		}
		switch {
		case op.F == "subscribe":
			c.subscribed = true
		case op.F == "assign" && op.Status != history.Fail:
			c.assigned = map[history.Value]bool{}
			for _, key := range op.Input.Elems() {
				c.assigned[logKey(key)] = true
			}
			maps.DeleteFunc(c.polled, func(key history.Value, _ entry) bool { return !c.assigned[key] })
		case op.F == "poll" && (op.Status != history.OK || c.subscribed):
			clear(c.polled)
		}
		for _, e := range p.entries[i] {
			if op.F == "poll" {
				p.judgePolled(c, e)
				continue
			}
			if last, some := c.sent[e.key]; some && e.offset <= last.offset {
				p.find("nonmonotonic-send", []int32{last.op, i}, "%s put %s, after %s had got offset %d", p.name(i), e, p.name(last.op), last.offset)
			}
			c.sent[e.key] = e
		}
	}
}

func (p *kafkaPass) judgePolled(c *client, e entry) {
	t := p.topics[e.key]
	last, some := c.polled[e.key]
	rewound := c.assigned[e.key] && e.offset == t.offsets[0]
	c.polled[e.key] = e
	delete(c.assigned, e.key)
	at, _ := slices.BinarySearch(t.offsets, last.offset)
	switch {
	case !some || rewound:
	case e.offset <= last.offset:
		p.find("nonmonotonic-poll", []int32{last.op, e.op}, "%s returned %s, after %s had returned offset %d", p.name(e.op), e, p.name(last.op), last.offset)
	case t.offsets[at+1] < e.offset:
		skipped := t.byOffset[t.offsets[at+1]]
		p.find("poll-skip", []int32{last.op, e.op, skipped.op}, "%s went from offset %d to %s, and skipped offset %d, which %s shows to exist",
			p.name(e.op), last.offset, e, skipped.offset, p.name(skipped.op))
	}
}

// judgeDelivery finds the acknowledged messages that no poll returned.
func (p *kafkaPass) judgeDelivery() {
	acknowledged, lost, unseen := 0, 0, 0
	for _, i := range p.completed("send") {
		for _, e := range p.entries[i] {
			acknowledged++
			switch t := p.topics[e.key]; {
			case t.polled[e.message]:
			case len(t.polled) > 0 && e.offset < t.highest.offset:
				lost++
				p.find("lost-write", []int32{i, t.highest.op}, "%s put %s, which no poll returned, although %s reached offset %d", p.name(i), e, p.name(t.highest.op), t.highest.offset)
			default:
				unseen++
			}
		}
	}
	p.count("keys", len(p.topics))
	p.count("acknowledged", acknowledged)
	p.count("lost", lost)
	p.count("never polled", unseen)
	switch {
	case unseen > 0:
		p.undecided(fmt.Sprintf("no poll returned the newest %d of the acknowledged messages: they are lost or late (Maelstrom fails such a run)", unseen))
	case acknowledged == 0:
		p.undecided("no send succeeded, so there is nothing to check")
	}
}
