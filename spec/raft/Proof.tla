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
=============================================================================
