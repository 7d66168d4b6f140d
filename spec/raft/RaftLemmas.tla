----------------------------- MODULE RaftLemmas -----------------------------
(* The lemmas that mention no quorum, shared by the proofs for fixed and for  *)
(* changing members. Their steps need three facts that follow from quorums:   *)
(* a candidate wins only in a term without a leader, LeadersHaveCommitted,    *)
(* and a read is confirmed only if no later term committed before it began.   *)
EXTENDS RaftRules

---------------------------------------------------------------------------
(* Terms and elections *)

\* Memory is ahead of the disk, and term 0 has no election.
TermsAreOrdered ==
  \A n \in Node : /\ diskTerm[n] <= term[n]
                  /\ role[n] # "follower" => term[n] > 0

\* A node does not return to a term before one in which it campaigned or voted.
VotesAreDurable ==
  /\ \A <<c, t, i, u>> \in requests : t <= diskTerm[c]
  /\ \A <<n, t, c>> \in votes : t <= diskTerm[n]
  /\ \A <<t, n>> \in elected : t <= diskTerm[n]
  /\ \A t \in Term : \A n \in electors[t] : t <= diskTerm[n]

OneVote == \A <<n, t, c>> \in votes, d \in Node : <<n, t, d>> \in votes => c = d

OneRequest ==
  \A <<c, t, i, u>> \in requests, <<j, w>> \in Entry :
    <<c, t, j, w>> \in requests => i = j /\ u = w

VotesAreRequested ==
  \A <<n, t, c>> \in votes : \E <<i, u>> \in Entry : <<c, t, i, u>> \in requests

\* A node wins a term at most once, even if it crashes.
RolesAreElected ==
  \A n \in Node : /\ role[n] = "leader" => <<term[n], n>> \in elected
                  /\ role[n] = "candidate" => <<term[n], n>> \notin elected

ElectorsVoted ==
  \A <<t, c>> \in elected :
    t > 0 /\ HasLeader(t) /\ \A n \in electors[t] : <<n, t, c>> \in votes

LeadersAreElected ==
  \A t \in Term : HasLeader(t) /\ t > 0 => \E n \in Node : <<t, n>> \in elected

---------------------------------------------------------------------------
(* Logs *)

LogsAreRooted ==
  /\ <<0, 0>> \in leaderLog[0]
  /\ \A n \in Node : <<0, 0>> \in log[n] /\ <<0, 0>> \in diskLog[n]
  /\ \A t \in Term : \A e \in leaderLog[t] : HasLeader(t)

\* No log has an entry from the future, nor a candidate one of its own term.
EntriesAreOlder ==
  /\ \A t \in Term : \A e \in leaderLog[t] : e[2] <= t
  /\ \A n \in Node : \A e \in diskLog[n] : e[2] <= diskTerm[n]
  /\ \A n \in Node : \A e \in log[n] :
       e[2] <= term[n] /\ (role[n] = "candidate" => e[2] < term[n])

LeaderHasItsLog ==
  \A n \in Node : role[n] = "leader" => log[n] = leaderLog[term[n]]

\* Up to each of its entries, a log is that of the leader that created it.
Inherited(l) == \A <<i, t>> \in l : Agree(l, leaderLog[t], i)
LogsAreInherited == \A n \in Node : Inherited(log[n])
DisksAreInherited == \A n \in Node : Inherited(diskLog[n])
LeaderLogsAreInherited == \A t \in Term : Inherited(leaderLog[t])

\* Terms ascend along a log. So it has at most one entry at an index.
TermsAscend ==
  \A t \in Term : \A d, e \in leaderLog[t] : d[1] <= e[1] => d[2] <= e[2]

\* Messages name only entries that a leader has created.
EntriesExist ==
  /\ \A <<c, t, i, u>> \in requests : <<i, u>> \in leaderLog[u] /\ u <= t
  /\ \A <<i, t, v>> \in commands : <<i, t>> \in leaderLog[t]
  /\ \A n \in Node : \A <<i, t>> \in acked[n] :
       <<i, t>> \in leaderLog[t] /\ t <= diskTerm[n]
  /\ \A <<i, t>> \in committed : <<i, t>> \in leaderLog[t]

OneCommand ==
  \A <<i, t, v>> \in commands, w \in Command : <<i, t, w>> \in commands => v = w

---------------------------------------------------------------------------
(* From an acknowledgement to the leaders of later terms *)

\* Term s is after t, and its leader lacks entry <<i, t>>.
Lacks(s, i, t) == t < s /\ HasLeader(s) /\ <<i, t>> \notin leaderLog[s]

\* Only a leader that lacks an acknowledged entry can remove it from a disk.
AckedIsKept ==
  \A n \in Node : \A <<i, t>> \in acked[n] :
    \/ <<i, t>> \in diskLog[n]
    \/ \E s \in Term : s <= diskTerm[n] /\ Lacks(s, i, t)

\* With that exception, a candidate has all that its voters acknowledged: the
\* entry precedes the candidate's last one, <<j, w>>.
VotesProtectAcked ==
  \A <<c, u, j, w>> \in requests, n \in Node : \A <<i, t>> \in acked[n] :
    <<n, u, c>> \in votes /\ t < u =>
      \/ i <= j /\ <<i, t>> \in leaderLog[w]
      \/ \E s \in Term : s <= u /\ Lacks(s, i, t)

\* So a leader lacks what an elector acknowledged only if an earlier one does.
ElectorsProtectAcked ==
  \A u \in Term : \A n \in electors[u] : \A <<i, t>> \in acked[n] :
    Lacks(u, i, t) => \E s \in Term : s < u /\ Lacks(s, i, t)

\* The heart of leader completeness. Each proof shows it by induction on u.
LeadersHaveCommitted ==
  \A u \in Term, i \in Index : \A t \in Term :
    <<i, t>> \in committed => ~Lacks(u, i, t)

---------------------------------------------------------------------------
(* Commit indexes and snapshots *)

\* Up to index i, log l was committed in term t or before.
Settled(l, t, i) ==
  \E <<j, u>> \in committed : u <= t /\ i <= j /\ Agree(l, leaderLog[u], i)
CommitsAreSettled == \A n \in Node : Settled(log[n], term[n], commit[n])
SnapshotsAreSettled ==
  \A n \in Node : Settled(diskLog[n], diskTerm[n], snapshot[n])

\* Hence no leader that a node can still follow contradicts that part.
Stable(l, t, i) ==
  \A u \in Term : t <= u /\ HasLeader(u) => Agree(l, leaderLog[u], i)
CommitsAreStable == \A n \in Node : Stable(log[n], term[n], commit[n])
SnapshotsAreStable ==
  \A n \in Node : Stable(diskLog[n], diskTerm[n], snapshot[n])

AppliedIsCommitted ==
  \A <<i, t, v>> \in applied :
    /\ <<i, t, v>> \in commands
    /\ \E <<j, u>> \in committed : i <= j /\ <<i, t>> \in leaderLog[u]

---------------------------------------------------------------------------
(* Reads *)

LeaderKnowsItsCommits ==
  \A n \in Node : \A <<i, t>> \in committed :
    role[n] = "leader" /\ t = term[n] => i <= commit[n]

ReadsHaveBegun ==
  /\ <<0, 0>> \in committed
  /\ \A <<r, i, t>> \in before : <<i, t>> \in committed /\ HasBegun(r)
  /\ \A <<r, t, i, k>> \in waiting : HasBegun(r)
  /\ \A <<r, i>> \in answers : HasBegun(r)

RoundsHaveBegun == \A n \in Node, t \in Term : echoed[n][t] <= round[t]

\* A read's index covers what was committed before it, up to its leader's term.
WaitingCoversOlderTerms ==
  \A <<r, t, i, k>> \in waiting, <<j, u>> \in Entry :
    <<r, j, u>> \in before /\ u <= t => j <= i

\* A node that confirms a read did not elect a later leader that committed
\* before the read began.
EchoesExcludeLaterTerms ==
  \A <<r, t, i, k>> \in waiting, <<j, u>> \in Entry :
    <<r, j, u>> \in before /\ t < u => \A n \in electors[u] : echoed[n][t] <= k

AnswersCover ==
  \A <<r, i>> \in answers, <<j, t>> \in Entry : <<r, j, t>> \in before => j <= i

AnswersAreCommitted == \A <<r, i>> \in answers : \E e \in committed : i <= e[1]

ResultsAreAnswers == results \subseteq answers
=============================================================================
