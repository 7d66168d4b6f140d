------------------------------ MODULE RaftRules ------------------------------
(* The rules that make Raft safe (Ongaro and Ousterhout 2014), with crashes,  *)
(* snapshots and ReadIndex reads. Proof.tla proves the properties at the end  *)
(* for any number of nodes, terms and entries.                                *)
(*                                                                            *)
(* A node runs ahead of its disk. Writes complete in order, so the disk       *)
(* repeats the node's steps later, and a crash loses those that it has not    *)
(* repeated. Votes and acknowledgements wait for the disk: their rules read   *)
(* the disk. Nothing else waits, not even the leader's own entries.           *)
(*                                                                            *)
(* Messages are facts that stay true, so they may be lost, duplicated or      *)
(* reordered. Timers, pre-vote and flow control only select among the steps.  *)
EXTENDS Naturals

CONSTANTS Node, Quorum, Term, Index, Command, Read, Round

ASSUME Quorum \subseteq SUBSET Node
ASSUME \A P, Q \in Quorum : P \cap Q # {}
ASSUME Term \subseteq Nat /\ Index \subseteq Nat /\ Round \subseteq Nat
ASSUME 0 \in Term /\ 0 \in Index /\ 0 \in Round

(* An entry is named by its index and term. A log is a set of entries that    *)
(* begins with <<0, 0>>, and includes those that its snapshot stands for.     *)
Entry == Index \X Term

VARIABLES
  term, role, log, commit,     \* each node's memory
  diskTerm, diskLog, snapshot, \* its disk; snapshot is an index
  \* Messages:
  requests,  \* <<c, t, i, u>>: c is a candidate in t, with last entry <<i, u>>
  votes,     \* <<n, t, c>>: n votes for c in term t
  leaderLog, \* leaderLog[t]: the log of the leader of t, sent in any pieces
  commands,  \* <<i, t, v>>: command v travels with entry <<i, t>>
  acked,     \* acked[n]: the entries that n acknowledged in their own term
  committed, \* <<i, t>>: the leader of t raised its commit index to i
  round,     \* round[t]: the newest heartbeat round of the leader of t
  echoed,    \* echoed[n][t]: the newest of these rounds that n responded to
  waiting,   \* <<r, t, i, k>>: the leader of t gave read r index i in round k
  answers,   \* <<r, i>>: a leader confirmed index i for read r
  \* History:
  elected,   \* <<t, n>>: n became the leader of t
  electors,  \* electors[t]: the nodes whose votes it counted
  applied,   \* <<i, t, v>>: some node applied this entry and command
  before,    \* <<r, i, t>>: <<i, t>> was in committed when read r began
  results    \* <<r, i>>: read r returned index i to its client

memory   == <<term, role, log, commit>>
disk     == <<diskTerm, diskLog, snapshot>>
election == <<requests, votes, elected, electors>>
entries  == <<leaderLog, commands>>
progress == <<acked, committed, applied>>
reads    == <<round, echoed, waiting, answers, before, results>>
vars     == <<memory, disk, election, entries, progress, reads>>

TypeOK ==
  /\ term \in [Node -> Term] /\ diskTerm \in [Node -> Term]
  /\ role \in [Node -> {"follower", "candidate", "leader"}]
  /\ log \in [Node -> SUBSET Entry] /\ diskLog \in [Node -> SUBSET Entry]
  /\ commit \in [Node -> Index] /\ snapshot \in [Node -> Index]
  /\ requests \subseteq Node \X Term \X Index \X Term
  /\ votes \subseteq Node \X Term \X Node
  /\ leaderLog \in [Term -> SUBSET Entry]
  /\ commands \subseteq Index \X Term \X Command
  /\ acked \in [Node -> SUBSET Entry] /\ committed \subseteq Entry
  /\ round \in [Term -> Round] /\ echoed \in [Node -> [Term -> Round]]
  /\ waiting \subseteq Read \X Term \X Index \X Round
  /\ answers \subseteq Read \X Index /\ results \subseteq Read \X Index
  /\ elected \subseteq Term \X Node /\ electors \in [Term -> SUBSET Node]
  /\ applied \subseteq Index \X Term \X Command
  /\ before \subseteq Read \X Index \X Term

Init ==
  /\ term = [n \in Node |-> 0] /\ diskTerm = [n \in Node |-> 0]
  /\ role = [n \in Node |-> "follower"]
  /\ log = [n \in Node |-> {<<0, 0>>}] /\ diskLog = [n \in Node |-> {<<0, 0>>}]
  /\ commit = [n \in Node |-> 0] /\ snapshot = [n \in Node |-> 0]
  /\ leaderLog = [t \in Term |-> IF t = 0 THEN {<<0, 0>>} ELSE {}]
  /\ acked = [n \in Node |-> {}] /\ committed = {<<0, 0>>}
  /\ round = [t \in Term |-> 0] /\ echoed = [n \in Node |-> [t \in Term |-> 0]]
  /\ electors = [t \in Term |-> {}]
  /\ requests = {} /\ votes = {} /\ commands = {} /\ waiting = {}
  /\ answers = {} /\ elected = {} /\ applied = {} /\ before = {} /\ results = {}

UpTo(l, i) == {e \in l : e[1] <= i}
HasLeader(t) == <<0, 0>> \in leaderLog[t]
HasBegun(r) == <<r, 0, 0>> \in before
\* Log l has the same entry at index i as the leader of t.
Matches(l, t, i) == \E e \in l : e[1] = i /\ e \in leaderLog[t]
\* Log l, cut off after index p, with that leader's entries from there to i.
Spliced(l, t, p, i) == UpTo(l, p) \cup {e \in UpTo(leaderLog[t], i) : e[1] > p}
\* The commit index that the leader of t sends may have reached i.
Announced(t, i) == \E <<j, u>> \in committed : u <= t /\ i <= j

---------------------------------------------------------------------------
(* Elections *)

AdvanceTerm(n, t) ==
  /\ t > term[n]
  /\ term' = [term EXCEPT ![n] = t] /\ role' = [role EXCEPT ![n] = "follower"]
  /\ UNCHANGED <<log, commit, disk, election, entries, progress, reads>>

Campaign(n, t) ==
  /\ t > term[n]
  /\ term' = [term EXCEPT ![n] = t] /\ role' = [role EXCEPT ![n] = "candidate"]
  /\ UNCHANGED <<log, commit, disk, election, entries, progress, reads>>

StepDown(n) ==
  /\ role' = [role EXCEPT ![n] = "follower"]
  /\ UNCHANGED <<term, log, commit, disk, election, entries, progress, reads>>

\* A candidate names its last entry. To name an earlier one would be safe.
RequestVotes(n, t, i, u) ==
  /\ t = diskTerm[n]
  /\ <<i, u>> \in diskLog[n]
  /\ \A <<c, s, j, w>> \in requests : c = n /\ s = t => j = i /\ w = u
  /\ requests' = requests \cup {<<n, t, i, u>>}
  /\ UNCHANGED <<memory, disk, votes, elected, electors, entries, progress>>
  /\ UNCHANGED reads

\* One vote in a term, for a candidate whose log is at least as up to date. A
\* node's own entries in votes stand for the vote on its disk.
Vote(n, t, c) ==
  /\ t = diskTerm[n]
  /\ \A d \in Node : <<n, t, d>> \in votes => d = c
  /\ \E <<d, s, i, u>> \in requests :
       d = c /\ s = t /\ \A <<j, w>> \in diskLog[n] : w < u \/ (w = u /\ j <= i)
  /\ votes' = votes \cup {<<n, t, c>>}
  /\ UNCHANGED <<memory, disk, requests, elected, electors, entries, progress>>
  /\ UNCHANGED reads

\* Here and below, Next demands that Q is a quorum.
BecomeLeader(n, Q) ==
  /\ role[n] = "candidate"
  /\ \E <<i, u>> \in log[n] : <<n, term[n], i, u>> \in requests
  /\ \A m \in Q : <<m, term[n], n>> \in votes
  /\ role' = [role EXCEPT ![n] = "leader"]
  /\ leaderLog' = [leaderLog EXCEPT ![term[n]] = log[n]]
  /\ elected' = elected \cup {<<term[n], n>>}
  /\ electors' = [electors EXCEPT ![term[n]] = Q]
  /\ UNCHANGED <<term, log, commit, disk, requests, votes, commands, progress>>
  /\ UNCHANGED reads

---------------------------------------------------------------------------
(* Replication *)

\* The entry may be sent at once, before it is on the leader's disk.
AppendEntry(n, i, v) ==
  /\ role[n] = "leader"
  /\ \A e \in log[n] : e[1] < i
  /\ log' = [log EXCEPT ![n] = @ \cup {<<i, term[n]>>}]
  /\ leaderLog' = [leaderLog EXCEPT ![term[n]] = @ \cup {<<i, term[n]>>}]
  /\ commands' = commands \cup {<<i, term[n], v>>}
  /\ UNCHANGED <<term, role, commit, disk, election, progress, reads>>

\* A follower takes the entries after p up to i, unless it has them all. It need
\* not compare a committed entry at p, which it may have compacted.
Accept(n, p, i) ==
  /\ p <= commit[n] \/ Matches(log[n], term[n], p)
  /\ \E e \in leaderLog[term[n]] : e[1] = i /\ e \notin log[n]
  /\ log' = [log EXCEPT ![n] = Spliced(@, term[n], p, i)]
  /\ role' = [role EXCEPT ![n] = "follower"]
  /\ UNCHANGED <<term, commit, disk, election, entries, progress, reads>>

\* The leader counts its own copy by this rule, too.
Acknowledge(n, t, i) ==
  /\ t = diskTerm[n]
  /\ i <= snapshot[n] \/ Matches(diskLog[n], t, i)
  /\ acked' = [acked EXCEPT ![n] =
                 @ \cup {e \in leaderLog[t] : e[1] <= i /\ e[2] = t}]
  /\ UNCHANGED <<memory, disk, election, entries, committed, applied, reads>>

\* Only an entry of the leader's own term is committed by counting (figure 8).
Commit(n, i, Q) ==
  /\ role[n] = "leader"
  /\ i > commit[n]
  /\ \A m \in Q : <<i, term[n]>> \in acked[m]
  /\ commit' = [commit EXCEPT ![n] = i]
  /\ committed' = committed \cup {<<i, term[n]>>}
  /\ UNCHANGED <<term, role, log, disk, election, entries, acked, applied>>
  /\ UNCHANGED reads

LearnCommit(n, i) ==
  /\ i > commit[n]
  /\ Announced(term[n], i)
  /\ Matches(log[n], term[n], i)
  /\ commit' = [commit EXCEPT ![n] = i]
  /\ UNCHANGED <<term, role, log, disk, election, entries, progress, reads>>

\* The leader's snapshot replaces the log, unless the log has its last entry.
InstallSnapshot(n, i) ==
  /\ Announced(term[n], i)
  /\ \E e \in leaderLog[term[n]] : e[1] = i
  /\ log' = [log EXCEPT ![n] = IF Matches(@, term[n], i) THEN @
                               ELSE UpTo(leaderLog[term[n]], i)]
  /\ commit' = [commit EXCEPT ![n] = i]
  /\ role' = [role EXCEPT ![n] = "follower"]
  /\ UNCHANGED <<term, disk, election, entries, progress, reads>>

Apply(n, i, t, v) ==
  /\ i <= commit[n]
  /\ <<i, t>> \in log[n]
  /\ <<i, t, v>> \in commands
  /\ applied' = applied \cup {<<i, t, v>>}
  /\ UNCHANGED <<memory, disk, election, entries, acked, committed, reads>>

---------------------------------------------------------------------------
(* The disk *)

SyncTerm(n, t) ==
  /\ t > diskTerm[n]
  /\ t <= term[n]
  /\ diskTerm' = [diskTerm EXCEPT ![n] = t]
  /\ UNCHANGED <<memory, diskLog, snapshot, election, entries, progress, reads>>

\* The disk repeats AppendEntry, Accept, or (with p = 0) InstallSnapshot. The
\* rule allows more: it does not require that the memory took this step.
SyncEntries(n, p, i) ==
  /\ p <= snapshot[n] \/ Matches(diskLog[n], diskTerm[n], p)
  /\ \E e \in leaderLog[diskTerm[n]] : e[1] = i /\ e \notin diskLog[n]
  /\ diskLog' = [diskLog EXCEPT ![n] = Spliced(@, diskTerm[n], p, i)]
  /\ UNCHANGED <<memory, diskTerm, snapshot, election, entries, progress>>
  /\ UNCHANGED reads

\* A snapshot, taken or installed, covers what the node learned to be committed.
SyncSnapshot(n, i) ==
  /\ \E t \in Term :
       t <= diskTerm[n] /\ Announced(t, i) /\ Matches(diskLog[n], t, i)
  /\ snapshot' = [snapshot EXCEPT ![n] = i]
  /\ UNCHANGED <<memory, diskTerm, diskLog, election, entries, progress, reads>>

Crash(n) ==
  /\ term' = [term EXCEPT ![n] = diskTerm[n]]
  /\ log' = [log EXCEPT ![n] = diskLog[n]]
  /\ commit' = [commit EXCEPT ![n] = snapshot[n]]
  /\ role' = [role EXCEPT ![n] = "follower"]
  /\ UNCHANGED <<disk, election, entries, progress, reads>>

---------------------------------------------------------------------------
(* Reads (Ongaro's thesis, section 6.4). A read begins and ends at any node. *)

core == <<memory, disk, election, entries, progress>>

BeginRead(r) ==
  /\ ~HasBegun(r)
  /\ before' = before \cup {<<r, e[1], e[2]>> : e \in committed}
  /\ UNCHANGED <<core, round, echoed, waiting, answers, results>>

\* The index is at least the commit index, and after all entries of older terms.
ReceiveRead(n, r, i) ==
  /\ HasBegun(r)
  /\ role[n] = "leader"
  /\ i >= commit[n]
  /\ \A <<j, u>> \in log[n] : u < term[n] => j < i
  /\ waiting' = waiting \cup {<<r, term[n], i, round[term[n]]>>}
  /\ UNCHANGED <<core, round, echoed, answers, before, results>>

BeginRound(t, k) ==
  /\ k > round[t]
  /\ round' = [round EXCEPT ![t] = k]
  /\ UNCHANGED <<core, echoed, waiting, answers, before, results>>

\* The response to a heartbeat does not wait for the disk.
Echo(n, t, k) ==
  /\ t = term[n]
  /\ k <= round[t]
  /\ echoed' = [echoed EXCEPT ![n][t] = IF k > @ THEN k ELSE @]
  /\ UNCHANGED <<core, round, waiting, answers, before, results>>

\* Only a round that began after the leader received the read counts.
ConfirmRead(n, r, i, Q) ==
  /\ i <= commit[n]
  /\ \E <<s, t, j, k>> \in waiting :
       s = r /\ t = term[n] /\ j = i /\ \A m \in Q : echoed[m][t] > k
  /\ answers' = answers \cup {<<r, i>>}
  /\ UNCHANGED <<core, round, echoed, waiting, before, results>>

EndRead(r, i) ==
  /\ <<r, i>> \in answers
  /\ results' = results \cup {<<r, i>>}
  /\ UNCHANGED <<core, round, echoed, waiting, answers, before>>

---------------------------------------------------------------------------
\* The steps that do not depend on who the members are.
Common ==
  \/ \E n \in Node : StepDown(n) \/ Crash(n)
  \/ \E n \in Node, t \in Term :
       \/ AdvanceTerm(n, t) \/ Campaign(n, t) \/ SyncTerm(n, t)
       \/ \E i \in Index, u \in Term : RequestVotes(n, t, i, u)
       \/ \E c \in Node : Vote(n, t, c)
       \/ \E i \in Index : Acknowledge(n, t, i)
       \/ \E k \in Round : Echo(n, t, k)
  \/ \E n \in Node, i \in Index :
       \/ LearnCommit(n, i) \/ InstallSnapshot(n, i) \/ SyncSnapshot(n, i)
       \/ \E p \in Index : Accept(n, p, i) \/ SyncEntries(n, p, i)
       \/ \E t \in Term, v \in Command : Apply(n, i, t, v)
       \/ \E r \in Read : ReceiveRead(n, r, i)
  \/ \E t \in Term, k \in Round : BeginRound(t, k)
  \/ \E r \in Read : BeginRead(r) \/ \E i \in Index : EndRead(r, i)

Next ==
  \/ Common
  \/ \E n \in Node, i \in Index, v \in Command : AppendEntry(n, i, v)
  \/ \E n \in Node, Q \in Quorum :
       \/ BecomeLeader(n, Q)
       \/ \E i \in Index : Commit(n, i, Q)
       \/ \E r \in Read, i \in Index : ConfirmRead(n, r, i, Q)

Spec == Init /\ [][Next]_vars

---------------------------------------------------------------------------
\* Logs k and l have the same entries up to index i.
Agree(k, l, i) == \A e \in Entry : e[1] <= i => (e \in k <=> e \in l)

ElectionSafety ==
  \A <<t, m>> \in elected, n \in Node : <<t, n>> \in elected => m = n

\* Logs that share an entry agree up to it, and an entry has one command.
LogMatching ==
  /\ \A m, n \in Node :
       \A e \in log[m] \cap log[n] : Agree(log[m], log[n], e[1])
  /\ \A <<i, t, v>> \in commands, w \in Command :
       <<i, t, w>> \in commands => v = w

\* The leaders of later terms have all that was committed in a term.
LeaderCompleteness ==
  \A <<i, t>> \in committed, u \in Term :
    t <= u /\ HasLeader(u) => Agree(leaderLog[t], leaderLog[u], i)

\* One command is ever applied at an index, and every node whose commit index or
\* snapshot covers that index has its entry.
StateMachineSafety ==
  \A <<i, t, v>> \in applied :
    /\ \A <<j, u, w>> \in applied : i = j => t = u /\ v = w
    /\ \A n \in Node : /\ i <= commit[n] => <<i, t>> \in log[n]
                       /\ i <= snapshot[n] => <<i, t>> \in diskLog[n]

\* A read's index is committed, and covers all that was when the read began.
ReadSafety ==
  \A <<r, i>> \in results :
    /\ \E e \in committed : i <= e[1]
    /\ \A <<s, j, t>> \in before : s = r => j <= i
=============================================================================
