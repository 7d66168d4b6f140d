----------------------------- MODULE JointProof -----------------------------
(* The safety of JointRules across any sequence of membership changes:        *)
(*                                                                            *)
(*     tenet spec prove spec/raft/JointProof.cfg                              *)
(*                                                                            *)
(* Two quorums meet only if their configurations are near each other. The     *)
(* inductive lemmas record which configuration decided what. Theorems by      *)
(* induction on terms and indexes then show that those which matter are near. *)
EXTENDS JointRules, RaftLemmas

---------------------------------------------------------------------------
(* The tree of configurations *)

CommandsHaveLeaders == \A <<i, t, v>> \in commands : i > 0 /\ t > 0

\* The configurations before entry <<k, s>>.
Earlier(k, s) == {<<i, t, c>> \in Configs(leaderLog[s]) : i < k}

\* A configuration starts from the voters to which the one before it led.
ConfigsAreChained ==
  \A <<k, s, c>> \in AllConfigs :
    k > 0 => \E <<i, t, d>> \in Earlier(k, s) :
               Old[c] = New[d] /\ \A <<j, u, e>> \in Earlier(k, s) : j <= i

\* The leader of s committed index b, which covers these earlier configurations.
Covers(b, k, s) ==
  <<b, s>> \in committed /\ \A <<i, t, c>> \in Earlier(k, s) : i <= b

EarlierConfigsAreCommitted ==
  \A <<k, s, c>> \in AllConfigs : \E b \in Index : b <= k /\ Covers(b, k, s)

\* All configurations before entry <<k, s>> are in the log up to <<l, u>>.
NotAhead(k, s, l, u) ==
  \A <<i, t, c>> \in Earlier(k, s) : i <= l /\ <<i, t>> \in leaderLog[u]

\* If neither is ahead, two configurations are equal, siblings, or parent and
\* child. Then they have a group of voters in common.
NearConfigsOverlap ==
  \A <<k, s, c>> \in AllConfigs, <<l, u, d>> \in AllConfigs :
    NotAhead(k, s, l, u) /\ NotAhead(l, u, k, s)
      => {Old[c], New[c]} \cap {Old[d], New[d]} # {}

---------------------------------------------------------------------------
(* Which configuration decided *)

\* An election is decided by the last configuration of the earlier terms.
ElectionsHaveConfigs ==
  \A u \in Term : HasLeader(u) /\ u > 0 =>
    \E <<k, s, c>> \in Configs(leaderLog[u]), Q \in Group :
      /\ s < u /\ Decides(Q, c) /\ Q \subseteq electors[u]
      /\ \A <<i, t, d>> \in Configs(leaderLog[u]) : t < u => i <= k

\* An entry is committed by the last configuration up to it, or by a later one
\* whose predecessors were committed before the entry.
CommitsHaveConfigs ==
  \A <<i, t>> \in committed : <<i, t>> # <<0, 0>> =>
    \E <<k, s, c>> \in Configs(leaderLog[t]), Q \in Group, b \in Index :
      /\ Decides(Q, c) /\ \A n \in Q : <<i, t>> \in acked[n]
      /\ \A <<j, u, d>> \in Configs(leaderLog[t]) : j <= i => j <= k
      /\ b < i /\ Covers(b, k, s)

\* What preceded a read includes the commits that its configurations waited for.
ReadsFollowConfigs ==
  \A <<r, j, u>> \in before : \A <<k, s, c>> \in Configs(leaderLog[u]) :
    s < u => \E b \in Index : <<r, b, s>> \in before

---------------------------------------------------------------------------
(* The three facts that RaftLemmas needs; the first is LeadersHaveCommitted *)

Wins(n, Q) ==
  /\ role[n] = "candidate" /\ IsQuorum(n, Q)
  /\ \E <<i, u>> \in log[n] : <<n, term[n], i, u>> \in requests
  /\ \A m \in Q : <<m, term[n], n>> \in votes

WinnersHaveCommitted ==
  \A i \in Index, n \in Node, Q \in Group, t \in Term :
    Wins(n, Q) /\ <<i, t>> \in committed /\ t < term[n] => <<i, t>> \in log[n]

WinnersAreFirst ==
  \A n \in Node, Q \in Group : Wins(n, Q) => ~HasLeader(term[n])

ReadersAreCurrent ==
  \A u \in Term, Q \in Group :
    \A <<r, t, i, k>> \in waiting, j \in Index :
      /\ HasLeader(t) /\ IsQuorumOf(leaderLog[t], Q)
      /\ \A m \in Q : echoed[m][t] > k
      /\ <<r, j, u>> \in before
      => u <= t

Logs == /\ LogsAreRooted /\ EntriesAreOlder /\ EntriesExist /\ TermsAscend
        /\ LeaderLogsAreInherited /\ CommandsHaveLeaders

THEOREM Logs /\ OneCommand /\ ConfigsAreChained => NearConfigsOverlap

\* Take the first leader that lacks a committed entry, and the first such entry.
\* The leader has what was committed before that entry, and the entry's leader
\* has what was committed before the election's configuration. So the two
\* configurations are near, and a node has both acknowledged and voted.
THEOREM CompletenessByInduction ==
  /\ Logs /\ NearConfigsOverlap /\ EarlierConfigsAreCommitted
  /\ ElectionsHaveConfigs /\ CommitsHaveConfigs /\ ElectorsProtectAcked
  => LeadersHaveCommitted

\* The same argument, for a candidate that is about to win.
THEOREM WinnersByInduction ==
  /\ Logs /\ LogsAreInherited /\ NearConfigsOverlap /\ LeadersHaveCommitted
  /\ EarlierConfigsAreCommitted /\ CommitsHaveConfigs /\ VotesProtectAcked
  => WinnersHaveCommitted

THEOREM
  /\ Logs /\ LogsAreInherited /\ NearConfigsOverlap /\ LeadersHaveCommitted
  /\ EarlierConfigsAreCommitted /\ ElectionsHaveConfigs /\ WinnersHaveCommitted
  /\ TermsAreOrdered /\ OneVote /\ RolesAreElected /\ ElectorsVoted
  /\ LeadersAreElected
  => WinnersAreFirst

\* Take the first later term that committed before the read began. The
\* configuration of its election is near the reader's, so one of its electors
\* would have echoed.
THEOREM ReadsByInduction ==
  /\ Logs /\ NearConfigsOverlap /\ LeadersHaveCommitted
  /\ EarlierConfigsAreCommitted /\ ElectionsHaveConfigs /\ ReadsFollowConfigs
  /\ ReadsHaveBegun /\ EchoesExcludeLaterTerms
  => ReadersAreCurrent

\* The rest is as without membership changes.
THEOREM LeadersHaveCommitted /\ LeaderLogsAreInherited => LeaderCompleteness
THEOREM LogsAreInherited /\ OneCommand => LogMatching
THEOREM LeaderCompleteness /\ CommitsAreSettled => CommitsAreStable
THEOREM LeaderCompleteness /\ SnapshotsAreSettled => SnapshotsAreStable
THEOREM Logs /\ LeaderCompleteness /\ AppliedIsCommitted /\ CommitsAreSettled
        /\ SnapshotsAreSettled /\ OneCommand => StateMachineSafety
THEOREM AnswersCover /\ AnswersAreCommitted /\ ResultsAreAnswers => ReadSafety

\* What the steps that preserve the lemmas of this module may use.
Steps == Logs /\ LeaderHasItsLog /\ WinnersAreFirst /\ JointNext
THEOREM Steps /\ TermsAreOrdered => CommandsHaveLeaders'
THEOREM Steps => ConfigsAreChained'
THEOREM Steps => EarlierConfigsAreCommitted'
THEOREM Steps /\ TermsAreOrdered => ElectionsHaveConfigs'
THEOREM Steps /\ LeaderKnowsItsCommits /\ EarlierConfigsAreCommitted
        => CommitsHaveConfigs'
THEOREM Steps /\ ReadsHaveBegun /\ EarlierConfigsAreCommitted
        => ReadsFollowConfigs'

\* The same for the lemmas of RaftLemmas.
THEOREM TermsAreOrdered /\ JointNext => TermsAreOrdered'
THEOREM VotesAreDurable /\ JointNext => VotesAreDurable'
THEOREM OneVote /\ JointNext => OneVote'
THEOREM OneRequest /\ JointNext => OneRequest'
THEOREM VotesAreRequested /\ JointNext => VotesAreRequested'
THEOREM TermsAreOrdered /\ VotesAreDurable /\ JointNext => RolesAreElected'
THEOREM TermsAreOrdered /\ LogsAreRooted /\ WinnersAreFirst /\ JointNext
        => ElectorsVoted'
THEOREM RolesAreElected /\ JointNext => LeadersAreElected'
THEOREM LeaderHasItsLog /\ LogsAreRooted /\ JointNext => LogsAreRooted'
THEOREM EntriesAreOlder /\ JointNext => EntriesAreOlder'
THEOREM RolesAreElected /\ ElectorsVoted /\ WinnersAreFirst /\ ElectionSafety
        /\ JointNext => LeaderHasItsLog'
THEOREM LogsAreRooted /\ LeaderHasItsLog /\ WinnersAreFirst /\ DisksAreInherited
        /\ LeaderLogsAreInherited /\ CommitsAreStable /\ JointNext
        => LogsAreInherited'
THEOREM LogsAreRooted /\ LeaderHasItsLog /\ WinnersAreFirst
        /\ LeaderLogsAreInherited /\ SnapshotsAreStable /\ JointNext
        => DisksAreInherited'
THEOREM LogsAreRooted /\ LeaderHasItsLog /\ WinnersAreFirst /\ LogsAreInherited
        /\ JointNext => LeaderLogsAreInherited'
THEOREM EntriesAreOlder /\ LeaderHasItsLog /\ LogsAreInherited /\ JointNext
        => TermsAscend'
THEOREM LogsAreRooted /\ EntriesAreOlder /\ WinnersAreFirst /\ DisksAreInherited
        /\ EntriesExist /\ JointNext => EntriesExist'
THEOREM EntriesExist /\ LeaderHasItsLog /\ JointNext => OneCommand'
THEOREM LogsAreRooted /\ EntriesExist /\ WinnersAreFirst /\ DisksAreInherited
        /\ LeaderLogsAreInherited /\ SnapshotsAreStable /\ JointNext
        => AckedIsKept'
THEOREM VotesAreDurable /\ OneRequest /\ LogsAreRooted /\ EntriesExist
        /\ TermsAscend /\ WinnersAreFirst /\ AckedIsKept /\ VotesAreRequested
        /\ JointNext => VotesProtectAcked'
THEOREM VotesAreDurable /\ LogsAreRooted /\ EntriesExist /\ LogsAreInherited
        /\ WinnersAreFirst /\ VotesProtectAcked /\ JointNext
        => ElectorsProtectAcked'
THEOREM LogsAreRooted /\ EntriesExist /\ LeaderHasItsLog /\ WinnersAreFirst
        /\ LogsAreInherited /\ LeaderLogsAreInherited /\ LeaderCompleteness
        /\ SnapshotsAreSettled /\ CommitsAreStable /\ JointNext
        => CommitsAreSettled'
THEOREM LogsAreRooted /\ EntriesExist /\ LeaderHasItsLog /\ WinnersAreFirst
        /\ DisksAreInherited /\ LeaderLogsAreInherited /\ LeaderCompleteness
        /\ SnapshotsAreStable /\ JointNext => SnapshotsAreSettled'
THEOREM LogsAreRooted /\ EntriesExist /\ WinnersAreFirst /\ CommitsAreSettled
        /\ JointNext => AppliedIsCommitted'
THEOREM LogsAreRooted /\ EntriesExist /\ RolesAreElected /\ WinnersAreFirst
        /\ ElectionSafety /\ JointNext => LeaderKnowsItsCommits'
THEOREM ReadsHaveBegun /\ JointNext => ReadsHaveBegun'
THEOREM RoundsHaveBegun /\ JointNext => RoundsHaveBegun'
THEOREM LogsAreRooted /\ LeaderHasItsLog /\ LeadersHaveCommitted
        /\ LeaderKnowsItsCommits /\ ReadsHaveBegun /\ JointNext
        => WaitingCoversOlderTerms'
THEOREM TermsAreOrdered /\ VotesAreDurable /\ LogsAreRooted /\ EntriesExist
        /\ WinnersAreFirst /\ ReadsHaveBegun /\ RoundsHaveBegun /\ JointNext
        => EchoesExcludeLaterTerms'
THEOREM LogsAreRooted /\ ReadsHaveBegun /\ WaitingCoversOlderTerms
        /\ ReadersAreCurrent /\ JointNext => AnswersCover'
THEOREM CommitsAreSettled /\ JointNext => AnswersAreCommitted'
THEOREM ResultsAreAnswers /\ JointNext => ResultsAreAnswers'
THEOREM ElectorsVoted /\ WinnersAreFirst /\ JointNext => ElectionSafety'

---------------------------------------------------------------------------
(* A small model, for the test on reachable states *)

SomeGroups == (SUBSET Node) \ {{}}
SomeMajorities == {<<Q, V>> \in Group \X Group : V \subseteq Q}
SomeConfigs == Group \X Group
SomeCommands == Config \cup {<<{}, {}>>}
SomeOld == [c \in Config |-> c[1]]
SomeNew == [c \in Config |-> c[2]]
SomeFirst == CHOOSE c \in Config : c[1] = c[2] /\ c[1] # Node
=============================================================================
