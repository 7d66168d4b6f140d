package register_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
)

// TestScenarioP06_ARegisterAsksForNoVotesBeforeItsBallotIsDurable: nodes 2 and 3 promise
// ballot 1.1, which node 1 forgets in a crash. So node 1 begins it again. That is right
// only because nobody was asked to vote in it.
func TestScenarioP06_ARegisterAsksForNoVotesBeforeItsBallotIsDurable(t *testing.T) {
	s := must(paxosmodel.Register(paxosmodel.RegisterConfig{Nodes: 3, Phase1: 2, Phase2: 2, Changes: 2, Crashes: 1}))
	w, _ := s.Initial()
	w, results := happen(t, s, w, `
		ask change at 1
		deliver prepare 1.1 at 2
		persist 2
		deliver promise 1.1...from 2
		deliver prepare 1.1 at 3
		persist 3
		deliver promise 1.1...from 3`)
	require.Empty(t, results, "the ballot is not durable")
	_, results = happen(t, s, w, `
		crash 1, keeping 0
		recover 1
		ask change at 1
		deliver promise 1.1...from 2
		persist 1`)
	require.Equal(t, []machine.Result{register.Held{Ballot: paxos.Ballot{Round: 1, Proposer: 1}}}, results)
}

// TestANodeThatIsAloneNeedsOnePhase: node 1 has begun the ballot of its second change with
// the votes of the first, so that it gets the value at once. When node 2 has changed the
// register, that ballot is of no use any more.
func TestANodeThatIsAloneNeedsOnePhase(t *testing.T) {
	s := must(paxosmodel.Register(paxosmodel.RegisterConfig{Nodes: 3, Phase1: 2, Phase2: 2, Changes: 3}))
	w, _ := s.Initial()
	w, _ = happen(t, s, w, `
		ask change at 1
		persist 1
		deliver prepare 1.1 at 2
		persist 2
		deliver promise 1.1...at 1 from 2
		ask write "a" in 1.1 at 1
		flush 1
		persist 1
		persist 1
		deliver accept ...at 2
		deliver prepare 2.1 at 2
		persist 2
		persist 2
		deliver accepted in 1.1
		deliver promise 2.1`)
	w, results := happen(t, s, w, `ask change at 1`)
	held := register.Held{Ballot: paxos.Ballot{Round: 2, Proposer: 1}, Value: "a"}
	require.Equal(t, []machine.Result{held}, results)

	_, results = happen(t, s, w, `
		ask change at 2
		persist 2
		deliver prepare 3.2 at 3
		persist 3
		deliver promise 3.2...at 2 from 3
		ask write "af" in 3.2 at 2
		persist 2
		deliver accept ...in 3.2 at 3
		persist 3
		deliver accepted in 3.2
		ask write "ab" in 2.1 at 1
		persist 1
		deliver accept ...in 2.1 at 2
		deliver reject 2.1...at 1 from 2
		fire short retry timer of round 2
		persist 1
		deliver prepare 4.1 at 2
		persist 2
		deliver promise 4.1...at 1 from 2
		persist 1
		deliver accept ...in 4.1 at 2
		persist 2
		deliver accepted in 4.1`)
	require.Equal(t, []machine.Result{register.Held{Ballot: paxos.Ballot{Round: 3, Proposer: 2}, Value: "a"}, register.Written{}, register.Lost{}}, results)
}

// TestTheNextBallotFindsWhatOthersHaveWritten: node 3 changes the register in ballot 1.3,
// between 1.1 and 2.1, which node 1 has begun already. Node 1 does not hear of 1.3, but of
// the vote in it.
func TestTheNextBallotFindsWhatOthersHaveWritten(t *testing.T) {
	s := must(paxosmodel.Register(paxosmodel.RegisterConfig{Nodes: 3, Phase1: 2, Phase2: 2, Changes: 2}))
	w, _ := s.Initial()
	w, _ = happen(t, s, w, `
		ask change at 1
		persist 1
		deliver prepare 1.1 at 2
		persist 2
		deliver promise 1.1...at 1 from 2
		ask write "a" in 1.1 at 1
		flush 1
		persist 1
		persist 1
		deliver accept ...in 1.1 at 2
		persist 2
		deliver accepted in 1.1
		ask change at 3
		persist 3
		deliver prepare 1.3 at 2
		persist 2
		deliver promise 1.3...at 3 from 2
		ask write "ak" in 1.3 at 3
		persist 3
		deliver accept ...in 1.3 at 2
		persist 2
		deliver accepted in 1.3`)
	_, results := happen(t, s, w, `
		deliver prepare 2.1 at 2
		persist 2
		deliver promise 2.1...at 1 from 2
		ask change at 1`)
	require.Equal(t, []machine.Result{register.Held{Ballot: paxos.Ballot{Round: 2, Proposer: 1}, Value: "ak"}}, results)
}
