package shard

import (
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/twopc"
)

// DecodeCommand decodes the output of Command.AppendTo. It returns an error for
// malformed input.
func DecodeCommand(s string) (Command, error) {
	r := wire.InPlace([]byte(s))
	return wire.Finish(r, "shard: decode a command", readCommand(r))
}

// DecodeRequest decodes the output of [Request.AppendTo]. It returns an error for
// malformed input.
func DecodeRequest(s string) (Request, error) {
	r := wire.InPlace([]byte(s))
	return wire.Finish(r, "shard: decode a request", Request{readShard(r), readCommand(r)})
}

// DecodeAnswer decodes the output of [Answer.AppendTo]. It returns an error for
// malformed input.
func DecodeAnswer(s string) (Answer, error) {
	r := wire.OfString(s)
	a := Answer{Outcome: Outcome(r.Byte("outcome")), Era: r.Uvarint("era"), Epoch: r.Uvarint("epoch")}
	if a.Outcome > Moved {
		r.Fail("the outcome is %d, expected at most %d", a.Outcome, Moved)
	}
	var err error
	if a.Keys, err = kv.DecodeAnswer(r.String("answer of the keys")); err != nil {
		r.Fail("%v", err)
	}
	for range r.CountOf("number of sends", 3) {
		a.Sends = append(a.Sends, Request{readShard(r), readCommand(r)})
	}
	return wire.Finish(r, "shard: decode response", a)
}

func readCommand(r *wire.Reader) Command {
	switch tag := r.Byte("kind of command"); tag {
	case tagOpen:
		return readOpen(r)
	case tagLook:
		return readLook(r)
	case tagRecall:
		return Recall{readSpan(r), r.AtMost("the era", maxCounter)}
	case tagAdvance:
		return Advance{r.AtMost("the era", maxCounter)}
	case tagClaim:
		return Claim{readID(r), readFootprint(r)}
	case tagWait:
		return Wait{readID(r)}
	case tagRenew:
		return Renew{readID(r)}
	case tagRelease:
		return Release{readID(r)}
	case tagPrepare:
		return Prepare{readTxn(r), readPart(r)}
	case tagCommit:
		return Commit{readPart(r), r.AtMost("the epoch", maxCounter), readVotes(r), r.AtMost("the era", maxCounter)}
	case tagDeliver:
		return readDeliver(r)
	case tagBatch:
		return readBatch(r)
	case tagMaintain:
		return Maintain{readAction(r)}
	case tagCreate:
		return readCreate(r)
	case tagLoad:
		return readLoad(r)
	case tagSync:
		return readSync(r)
	case tagThaw:
		return Thaw{}
	case tagFreeze:
		return Freeze{readShard(r)}
	case tagResume:
		return Resume{readShard(r)}
	case tagRetire:
		return Retire{}
	case tagDrop:
		return Drop{}
	case tagChanges:
		return Changes{readSpan(r), r.Uvarint("revision")}
	case tagTick:
		return Tick{r.Uvarint("tick")}
	case tagPeek:
		return readPeek(r)
	default:
		r.Fail("the command is of kind %d, expected %d to %d", tag, tagOpen, tagSync)
		return nil
	}
}

func readCreate(r *wire.Reader) Create {
	c := Create{readShard(r), readSpan(r), r.AtMost("the revision", maxCounter), r.AtMost("the era", maxCounter), readLimits(r)}
	if err := placeOf(c.Span).Splits.Check(); err != nil {
		r.Fail("%v", err)
	} else if c.Shard < MaxShards {
		r.Fail("a handoff creates shard %d, expected at least %d", c.Shard, MaxShards)
	}
	return c
}

func readLimits(r *wire.Reader) kv.Limits {
	return kv.Limits{Total: r.Uvarint("total limit"), History: r.Uvarint("limit of the history")}
}

func readLoad(r *wire.Reader) (c Load) {
	for range r.CountOf("number of leases", 3) {
		c.Leases = append(c.Leases, kv.LeaseState{Lease: r.Uvarint("lease"), TTL: r.Uvarint("time to live"), User: r.String("user")})
	}
	c.Pairs = readPairs(r)
	return c
}

func readPairs(r *wire.Reader) (pairs []kv.Pair) {
	n := r.CountOf("number of pairs", 6)
	pairs = slices.Grow(pairs, n)
	for range n {
		pairs = append(pairs, kv.Pair{
			Key: r.String("key"), Value: r.String("value"), CreateRevision: r.Uvarint("create revision"),
			ModRevision: r.AtMost("the mod revision", maxCounter), Version: r.Uvarint("version"), Lease: r.Uvarint("lease"),
		})
	}
	return pairs
}

func readOpen(r *wire.Reader) (c Open) {
	for range r.Count("number of splits") {
		c.Splits = append(c.Splits, r.String("split"))
	}
	c.Shard = readShard(r)
	if err := c.Splits.Check(); err != nil {
		r.Fail("%v", err)
	} else if c.Shard >= c.Splits.Shards() {
		r.Fail("shard %d, expected less than %d", c.Shard, c.Splits.Shards())
	}
	return c
}

func readLook(r *wire.Reader) Look {
	c := Look{Seen: readSeen(r)}
	t := readKeysTxn(r)
	if len(t.Then) > 0 {
		c.Get = t.Then[0]
	}
	if len(t.If)+len(t.Else) > 0 || len(t.Then) > 1 || len(t.Then) == 1 && c.Get.Kind != kv.KindGet {
		r.Fail("a look has a transaction, expected at most one read")
	}
	return c
}

func readPeek(r *wire.Reader) Peek {
	tag, look := r.Byte("kind of read"), readLook(r)
	if tag != tagLook || look.Seen.Spans.Len() > 0 || look.Seen.Revision != 0 {
		r.Fail("expected a look without a read set")
	}
	return Peek{look.Get, r.Uvarint("revision"), r.Uvarint("limit")}
}

func readDeliver(r *wire.Reader) Deliver {
	from := readShard(r)
	m, err := twopc.Codec{}.DecodeMessage([]byte(r.String("message")))
	if err != nil {
		r.Fail("%v", err)
	}
	return Deliver{from, m, r.AtMost("the era", maxCounter)}
}

func readVotes(r *wire.Reader) (votes []Vote) {
	for i := range r.CountOf("number of votes", 2) {
		votes = append(votes, Vote{readShard(r), r.Bool("vote")})
		if i > 0 && votes[i-1].Shard >= votes[i].Shard {
			r.Fail("the vote of shard %d comes after that of %d, expected them to ascend", votes[i].Shard, votes[i-1].Shard)
			return nil
		}
	}
	return votes
}

func readShard(r *wire.Reader) int {
	n := r.Uvarint("shard")
	if n >= MaxNumber {
		r.Fail("shard %d, expected less than %d", n, MaxNumber)
		return 0
	}
	return int(n)
}

// maxCounter bounds eras and epochs, so that the next one does not overflow.
const maxCounter = 1 << 62

func readTxn(r *wire.Reader) twopc.Txn {
	id := r.Uvarint("coordinator")
	if id%2 != 0 || id/2 >= MaxNumber {
		r.Fail("node %d is not the coordinator of a shard", id)
		id = 0
	}
	return twopc.Txn{Coordinator: Coordinator(int(id / 2)), Epoch: r.AtMost("the epoch", maxCounter), Number: r.Uvarint("number")}
}

func readID(r *wire.Reader) ID { return ID{r.Uvarint("time"), r.Uvarint("number")} }

func readSpan(r *wire.Reader) kv.Span {
	s := kv.Span{Key: r.String("key"), End: r.String("end")}
	if s == (kv.Span{}) {
		r.Fail("the key is empty")
	}
	return s
}

func readSpans(r *wire.Reader) (s Spans) {
	for range r.CountOf("number of spans", 3) {
		span, list := readSpan(r), &s.ranges
		if span.End == "" {
			list = &s.keys
		}
		if n := len(*list); n > 0 && compareSpans((*list)[n-1], span) >= 0 || span.End == "" && len(s.ranges) > 0 {
			r.Fail("span %.100s is out of order", spanString(span))
			return Spans{}
		}
		*list = append(*list, span)
	}
	return s
}

func readFootprint(r *wire.Reader) Footprint { return Footprint{readSpans(r), readSpans(r)} }

func readSeen(r *wire.Reader) Seen { return Seen{readSpans(r), r.Uvarint("revision")} }

func readPart(r *wire.Reader) Part { return Part{readID(r), readSeen(r), readKeysTxn(r)} }

func readKeysTxn(r *wire.Reader) kv.Txn {
	t, is := readAction(r).(*kv.Txn)
	if !is {
		r.Fail("expected a transaction")
		return kv.Txn{}
	}
	return *t
}

func readAction(r *wire.Reader) kv.Action {
	c, err := kv.DecodeCommand(r.String("command to the keys"))
	if err != nil {
		r.Fail("%v", err)
	} else if c.Seen != 0 || c.User != "" {
		r.Fail("the command to the keys has a tick or a user, expected neither")
	}
	return c.Do
}
