-------------------------------- MODULE Proof --------------------------------
(* The safety of RaftRules for any number of nodes, terms and entries:        *)
(*                                                                            *)
(*     tenet spec prove spec/raft/Proof.cfg                                   *)
(*                                                                            *)
(* RaftLemmas has the lemmas that mention no quorum. This module adds the     *)
(* rest, and says what each proof step may use.                               *)
EXTENDS RaftLemmas

ElectorsAreQuorums ==
  \A t \in Term :
    HasLeader(t) /\ t > 0 => \E Q \in Quorum : Q \subseteq electors[t]

CommitsHaveQuorums ==
  \A <<i, t>> \in committed :
    <<i, t>> = <<0, 0>> \/ \E Q \in Quorum : \A n \in Q : <<i, t>> \in acked[n]

\* A candidate with the votes of a quorum is in a term without a leader.
WinnersAreFirst ==
  \A n \in Node, Q \in Quorum :
    role[n] = "candidate" /\ (\A m \in Q : <<m, term[n], n>> \in votes)
      => ~HasLeader(term[n])

THEOREM TermsAreOrdered /\ OneVote /\ RolesAreElected /\ ElectorsVoted
        /\ LeadersAreElected /\ ElectorsAreQuorums => WinnersAreFirst
THEOREM OneVote /\ ElectorsVoted /\ ElectorsAreQuorums => ElectionSafety
THEOREM LogsAreInherited /\ OneCommand => LogMatching

\* The quorum that acknowledged an entry meets the electors of each later term.
THEOREM CompletenessByInduction ==
  ElectorsAreQuorums /\ CommitsHaveQuorums /\ ElectorsProtectAcked
    => LeadersHaveCommitted
THEOREM LeadersHaveCommitted /\ LeaderLogsAreInherited => LeaderCompleteness

THEOREM LeaderCompleteness /\ CommitsAreSettled => CommitsAreStable
THEOREM LeaderCompleteness /\ SnapshotsAreSettled => SnapshotsAreStable
THEOREM LeaderCompleteness /\ AppliedIsCommitted /\ CommitsAreSettled
        /\ SnapshotsAreSettled /\ EntriesExist /\ LogsAreRooted /\ TermsAscend
        /\ OneCommand => StateMachineSafety
THEOREM AnswersCover /\ AnswersAreCommitted /\ ResultsAreAnswers => ReadSafety

---------------------------------------------------------------------------
(* What the steps that preserve each lemma may use *)

THEOREM TermsAreOrdered /\ Next => TermsAreOrdered'
THEOREM VotesAreDurable /\ Next => VotesAreDurable'
THEOREM OneVote /\ Next => OneVote'
THEOREM OneRequest /\ Next => OneRequest'
THEOREM VotesAreRequested /\ Next => VotesAreRequested'
THEOREM TermsAreOrdered /\ VotesAreDurable /\ Next => RolesAreElected'
THEOREM TermsAreOrdered /\ LogsAreRooted /\ WinnersAreFirst /\ Next
        => ElectorsVoted'
THEOREM RolesAreElected /\ Next => LeadersAreElected'
THEOREM LeaderHasItsLog /\ LogsAreRooted /\ Next => LogsAreRooted'
THEOREM EntriesAreOlder /\ Next => EntriesAreOlder'
THEOREM RolesAreElected /\ ElectorsVoted /\ WinnersAreFirst /\ ElectionSafety
        /\ Next => LeaderHasItsLog'
THEOREM LogsAreRooted /\ LeaderHasItsLog /\ WinnersAreFirst /\ DisksAreInherited
        /\ LeaderLogsAreInherited /\ CommitsAreStable /\ Next
        => LogsAreInherited'
THEOREM LogsAreRooted /\ LeaderHasItsLog /\ WinnersAreFirst
        /\ LeaderLogsAreInherited /\ SnapshotsAreStable /\ Next
        => DisksAreInherited'
THEOREM LogsAreRooted /\ LeaderHasItsLog /\ WinnersAreFirst /\ LogsAreInherited
        /\ Next => LeaderLogsAreInherited'
THEOREM EntriesAreOlder /\ LeaderHasItsLog /\ LogsAreInherited /\ Next
        => TermsAscend'
THEOREM LogsAreRooted /\ EntriesAreOlder /\ WinnersAreFirst /\ DisksAreInherited
        /\ EntriesExist /\ Next => EntriesExist'
THEOREM EntriesExist /\ LeaderHasItsLog /\ Next => OneCommand'
THEOREM LogsAreRooted /\ EntriesExist /\ WinnersAreFirst /\ DisksAreInherited
        /\ LeaderLogsAreInherited /\ SnapshotsAreStable /\ Next => AckedIsKept'
THEOREM VotesAreDurable /\ OneRequest /\ LogsAreRooted /\ EntriesExist
        /\ TermsAscend /\ WinnersAreFirst /\ AckedIsKept /\ VotesAreRequested
        /\ Next => VotesProtectAcked'
THEOREM VotesAreDurable /\ LogsAreRooted /\ EntriesExist /\ LogsAreInherited
        /\ WinnersAreFirst /\ VotesProtectAcked /\ Next => ElectorsProtectAcked'
THEOREM LogsAreRooted /\ EntriesExist /\ LeaderHasItsLog /\ WinnersAreFirst
        /\ LogsAreInherited /\ LeaderLogsAreInherited /\ LeaderCompleteness
        /\ SnapshotsAreSettled /\ CommitsAreStable /\ Next => CommitsAreSettled'
THEOREM LogsAreRooted /\ EntriesExist /\ LeaderHasItsLog /\ WinnersAreFirst
        /\ DisksAreInherited /\ LeaderLogsAreInherited /\ LeaderCompleteness
        /\ SnapshotsAreStable /\ Next => SnapshotsAreSettled'
THEOREM LogsAreRooted /\ EntriesExist /\ WinnersAreFirst /\ CommitsAreSettled
        /\ Next => AppliedIsCommitted'
THEOREM LogsAreRooted /\ EntriesExist /\ RolesAreElected /\ WinnersAreFirst
        /\ ElectionSafety /\ Next => LeaderKnowsItsCommits'
THEOREM ReadsHaveBegun /\ Next => ReadsHaveBegun'
THEOREM RoundsHaveBegun /\ Next => RoundsHaveBegun'
THEOREM LogsAreRooted /\ LeaderHasItsLog /\ LeadersHaveCommitted
        /\ LeaderKnowsItsCommits /\ ReadsHaveBegun /\ Next
        => WaitingCoversOlderTerms'
THEOREM TermsAreOrdered /\ VotesAreDurable /\ LogsAreRooted /\ EntriesExist
        /\ WinnersAreFirst /\ ReadsHaveBegun /\ RoundsHaveBegun /\ Next
        => EchoesExcludeLaterTerms'
THEOREM LogsAreRooted /\ EntriesExist /\ ElectorsAreQuorums /\ ReadsHaveBegun
        /\ WaitingCoversOlderTerms /\ EchoesExcludeLaterTerms /\ Next
        => AnswersCover'
THEOREM CommitsAreSettled /\ Next => AnswersAreCommitted'
THEOREM ResultsAreAnswers /\ Next => ResultsAreAnswers'
THEOREM RolesAreElected /\ Next => ElectorsAreQuorums'
THEOREM CommitsHaveQuorums /\ Next => CommitsHaveQuorums'
=============================================================================
