package multipaxostest

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/protocols/multipaxosmodel"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos"
)

// unreachableDisks are the models that start from disks which no run produces,
// so the rules cannot reach them: they have votes in a ballot without a quorum
// of promises, or after the configuration that ends the ballot.
var unreachableDisks = []string{"MCGap", "MCSnapshot", "MCStop"}

// start returns a behavior of the rules that writes the initial disks of a
// system, one ballot after the other. Then the nodes crash and recover.
func (b *binding) start(s *explore.System) (all []rules.Application) {
	world, recoveries := s.Initial()
	var ballots []paxos.Ballot
	for _, n := range world.Nodes {
		ballots = append(ballots, multipaxosmodel.StorageOf(n).Promised())
		for _, v := range multipaxosmodel.StorageOf(n).Votes() {
			ballots = append(ballots, v.Ballot)
		}
	}
	slices.SortFunc(ballots, paxos.Ballot.Compare)
	for _, ballot := range slices.Compact(ballots) {
		if ballot.Round > 0 {
			all = append(all, b.pastBallot(world.Nodes, ballot)...)
		}
	}
	for i, n := range world.Nodes {
		if base := multipaxosmodel.StorageOf(n).Base(); base > 0 {
			all = append(all, rules.Do("Compact", n.ID, base))
		}
		all = append(append(all, rules.Do("Crash", n.ID)), b.applied(recoveries[i])...)
	}
	return all
}

// pastBallot returns the rules for what the disks show of one ballot.
func (b *binding) pastBallot(nodes []*explore.Node, ballot paxos.Ballot) []rules.Application {
	number := ballotNumber(ballot)
	all := []rules.Application{rules.Do("Campaign", ballot.Proposer, number)}
	entries := map[uint64]multipaxos.Entry{}
	var votes, learned []rules.Application
	for _, n := range nodes {
		disk := multipaxosmodel.StorageOf(n)
		if disk.Promised().Compare(ballot) < 0 {
			continue
		}
		if n.ID != ballot.Proposer {
			all = append(all, rules.Do("Follow", n.ID, number))
		}
		all = append(all, rules.Do("Promise", n.ID, number), rules.Do("Report", n.ID, number))
		for i, v := range pastVotes(disk) {
			if slot := uint64(i + 1); v.Ballot == ballot {
				entries[slot] = v.Entry
				votes = append(votes, rules.Do("Vote", n.ID, number, slot, b.value(v.Entry)))
				if slot <= disk.Chosen() {
					learned = append(learned, rules.Do("Learn", n.ID, slot, b.value(v.Entry)))
				}
			}
		}
	}
	for _, slot := range slices.Sorted(maps.Keys(entries)) {
		v := b.value(entries[slot])
		all = append(all, rules.Do("Request", v), rules.Do("Propose", ballot.Proposer, slot, v))
	}
	return slices.Concat(all, votes, learned)
}

// pastVotes returns the votes of a disk from slot 1 on. A snapshot stands for
// no-ops in the promised ballot, of which its configuration replaces the last.
func pastVotes(disk *multipaxos.Storage) []multipaxosmodel.Vote {
	compacted := slices.Repeat([]multipaxosmodel.Vote{{Ballot: disk.Promised()}}, int(disk.Base()))
	if len(compacted) > 0 {
		compacted[len(compacted)-1].Entry.Data = disk.SnapshotRoster()
	}
	return append(compacted, multipaxosmodel.VotesOf(disk.Base(), disk.Votes())...)
}
