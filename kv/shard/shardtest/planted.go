package shardtest

import (
	"slices"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

// planted returns a bug for each property, and more for strict serializability.
func planted() []evidence.Planted {
	return []evidence.Planted{
		{
			Name: "a-commit-counts-in-a-later-epoch", Property: Atomic, Sound: model("MCDeath"),
			Bug: onCommand(func(c shard.Commit) shard.Command { c.Epoch = 2; return c }),
		},
		{
			// Write skew.
			Name: "a-branch-does-not-lock-what-it-has-read", Property: StrictlySerializable, Sound: model("MCSkew"),
			Bug: onCommand(func(c shard.Prepare) shard.Command { c.Part.Seen = shard.Seen{}; return c }),
		},
		{
			// A view sees one half of a transaction.
			Name: "earlier-reads-are-not-checked", Property: StrictlySerializable, Sound: model("MCView"),
			Bug: onCommand(func(c shard.Look) shard.Command { c.Seen = shard.Seen{}; return c }),
		},
		{
			// A snapshot has a write, but not one that had returned before it began.
			Name: "writers-do-not-spread-the-era", Property: StrictlySerializable, Sound: model("MCEras"),
			Bug: evidence.OnReceive(func(m Told) Told { m.Era = 0; return m }),
		},
		{
			Name: "a-claim-holds-nobody-back", Property: OldestWins, Sound: model("MCSkew"),
			Bug: onCommand(func(c shard.Claim) shard.Command { return shard.Wait{ID: c.ID} }),
		},
		{
			Name: "nobody-helps", Property: AllEnd, Sound: model("MCDeath"),
			Bug: evidence.WithoutTimers(func(machine.Timer) bool { return true }),
		},
	}
}

// onCommand changes commands of one type before a shard sees them.
func onCommand[C shard.Command](change func(C) shard.Command) evidence.Disguise {
	return evidence.OnReceive(func(m Ask) Ask {
		if c, is := m.Command.(C); is {
			m.Command = change(c)
		}
		return m
	})
}

// model returns the builder of the named model.
func model(name string) bounds.Build {
	return bounds.Bind(System, Models[slices.IndexFunc(Models, func(m Model) bool { return m.Name == name })].Config)
}
