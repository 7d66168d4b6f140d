package shardtest

import (
	"encoding/binary"
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

// Client runs one transaction: a driver, and the function of a Program.
type Client struct {
	config *Config
	id     int
	driver shard.Driver
	// began is false until the transaction begins, and gaveUp true when it has come
	// to Config.MaxEpoch.
	began, gaveUp bool
	// answers has an element for each request, nil until it is answered.
	answers []*shard.Answer
	// saw are the values that the function has got in this run.
	saw []int
	// known is the last epoch that the home has told.
	known uint64
}

func (c *Client) program() Program { return c.config.Programs[c.id-1] }

// Step implements machine.Machine.
func (c *Client) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Request:
		if !c.began {
			c.begin(out)
		}
	case machine.Receive:
		if m, ok := in.Message.(Told); ok {
			c.handleAnswer(shardOf(int(in.From)), m.Answer, out)
		}
	}
}

// begin begins the transaction (action Begin in spec/shard/Shard.tla).
func (c *Client) begin(out *machine.Output) {
	out.Action = ActionBegin
	id := shard.ID{Time: uint64(c.id), Number: uint64(c.id)}
	c.began, c.driver = true, *shard.NewDriver(c.config.splits(), id, c.program().Kind != Txn, 0)
	if c.program().Kind == Snapshot {
		c.driver.Retry()
	}
	c.goOn(out)
}

// handleAnswer takes an answer, and gives the driver all when they are there
// (action HandleAnswer in spec/shard/Shard.tla).
func (c *Client) handleAnswer(from int, a shard.Answer, out *machine.Output) {
	d := &c.driver
	at := c.unanswered(from)
	if at < 0 {
		return // the request was one of an earlier life
	}
	out.Action = ActionHandleAnswer
	if d.Tentative() && slices.Contains(c.program().stale, int(nodeOf(from))) {
		a = shard.Answer{Outcome: shard.Done, Keys: kv.NewState().Get(d.Get)}
	}
	c.answers = slices.Clone(c.answers)
	if c.answers[at] = &a; slices.Contains(c.answers, nil) {
		return
	}
	all := make([]shard.Answer, len(c.answers))
	for i := range all {
		all[i] = *c.answers[i]
	}
	if d.Stage == shard.Committing {
		c.known = a.Epoch
	}
	reading, returned := d.Get != kv.Op{}, d.Stage == shard.Tidying
	if d.Hear(all); reading && d.Stage == shard.Running {
		c.saw = append(slices.Clip(c.saw), valuesOf(d.Result)...)
	}
	if returned {
		c.send(out)
	} else {
		c.goOn(out)
	}
}

// unanswered returns the first request to a shard that has no response, or -1.
func (c *Client) unanswered(shard int) int {
	for at, a := range c.answers {
		if a == nil && c.driver.Requests[at].Shard == shard {
			return at
		}
	}
	return -1
}

// goOn runs the function until the driver has requests, or has ended.
func (c *Client) goOn(out *machine.Output) {
	d, p := &c.driver, c.program()
	switch {
	case d.Stage == shard.Failed && c.known > c.config.MaxEpoch:
		*c = Client{config: c.config, id: c.id, began: true, gaveUp: true, known: 1}
	case d.Stage == shard.Failed:
		c.saw = nil
		d.Retry()
	case d.Stage == shard.Running && p.together > 0 && len(c.saw)+p.together == len(p.Reads):
		var keys []string
		for _, key := range p.Reads[len(c.saw):] {
			keys = append(keys, spanOf(key).Key)
		}
		d.ReadKeys(keys)
	case d.Stage == shard.Running && len(c.saw) < len(p.Reads):
		d.Read(kv.Get(spanOf(p.Reads[len(c.saw)])))
	case d.Stage == shard.Running:
		t := new(kv.Txn)
		for _, key := range p.Writes {
			t.Then = append(t.Then, kv.Put(spanOf(key).Key, strconv.Itoa(c.id)))
		}
		d.Commit(t, func(int) uint64 { return c.known })
	}
	if d.Stage >= shard.Tidying {
		c.known = 1
		out.Apply(Returned{}, 0)
	}
	c.send(out)
}

func (c *Client) send(out *machine.Output) {
	c.answers = make([]*shard.Answer, len(c.driver.Requests))
	send(c.driver.Requests, out)
}

// Clone implements machine.Machine.
func (c *Client) Clone() machine.Machine { clone := *c; return &clone }

// AppendTo implements machine.Machine.
func (c *Client) AppendTo(b []byte) []byte {
	b = c.driver.AppendTo(wire.AppendBool(wire.AppendBool(append(b, byte(c.id)), c.began), c.gaveUp))
	for _, a := range c.answers {
		if b = wire.AppendBool(b, a != nil); a != nil {
			b = a.AppendTo(b)
		}
	}
	b = append(binary.AppendUvarint(b, c.known), byte(len(c.saw)))
	for _, value := range c.saw {
		b = append(b, byte(value))
	}
	return b
}
