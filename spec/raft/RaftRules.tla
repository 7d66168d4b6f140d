------------------------------ MODULE RaftRules ------------------------------
(* The rules that make Raft safe. Sections and figures are those of Ongaro    *)
(* and Ousterhout, "In Search of an Understandable Consensus Algorithm"       *)
(* (extended version, 2014). Proof.tla proves the properties for any number   *)
(* of nodes, terms and entries.                                               *)
(*                                                                            *)
(* Parts 1 to 4 are the algorithm of figure 2 and the properties of figure 3. *)
(* Parts 5 and 6 add snapshots and reads: skip them on a first reading.       *)
(* Part 7 joins the rules. Part 8 is the small model that TLC checks, and     *)
(* README.md lists mistakes to try on it.                                     *)
(*                                                                            *)
(* Three things are written differently from the paper:                       *)
(*                                                                            *)
(* - A message is a fact that stays true once it is sent. A node may act on   *)
(*   it late, twice or never, so the network may reorder, duplicate and lose. *)
(*   A rejection has no rule: the receiver simply does not take the step.     *)
(*                                                                            *)
(* - The paper's nodes write to disk before they respond. Here the write is   *)
(*   a step of its own, and a crash can come first. So the rules that send a  *)
(*   vote or an acknowledgment read the disk, and not the memory.             *)
(*                                                                            *)
(* - There are no timers and no nextIndex. They decide which of the allowed   *)
(*   steps a node takes, and safety must hold for every such choice.          *)
EXTENDS Naturals

CONSTANTS
  Node,    \* the servers
  Quorum,  \* the sets of nodes that can decide, such as all majorities
  Term,    \* the terms; nodes start in term 0, which has no election
  Index,   \* the positions in a log
  Command, \* what clients may ask the state machine to do
  Read,    \* the IDs of read requests (part 6)
  Round    \* the numbers of a leader's rounds of heartbeats (part 6)

ASSUME Quorum \subseteq SUBSET Node
ASSUME \A P, Q \in Quorum : P \cap Q # {}
ASSUME Term \subseteq Nat /\ Index \subseteq Nat /\ Round \subseteq Nat
ASSUME 0 \in Term /\ 0 \in Index /\ 0 \in Round

(* An entry e is a pair: e[1] is its index, and e[2] its term. A log is a set *)
(* of entries. Every log has the dummy entry <<0, 0>>, so that the first real *)
(* entry has a previous one. For example, {<<0, 0>>, <<1, 1>>, <<2, 3>>} is a *)
(* log with an entry of term 1, followed by one of term 3.                    *)
Entry == Index \X Term

VARIABLES
  \* The memory of node n:
  term,      \* term[n]: its currentTerm
  role,      \* role[n]: "follower", "candidate" or "leader"
  log,       \* log[n]: its log
  commit,    \* commit[n]: its commitIndex

  \* The disk of node n:
  diskTerm,  \* diskTerm[n]: the term that survives a crash
  diskLog,   \* diskLog[n]: the log that survives a crash
  snapshot,  \* snapshot[n]: the last index in its snapshot; 0 until part 5

  \* The messages of RequestVote:
  requests,  \* has <<c, t, i, u>> if candidate c asked for votes in term t,
             \* with lastLogIndex i and lastLogTerm u
  votes,     \* has <<n, t, c>> if n granted its vote in term t to c

  \* The messages of AppendEntries:
  leaderLog, \* leaderLog[t]: the log of the leader of term t, or {} if there
             \* is none yet. It stands for all of that leader's requests: a
             \* follower may receive any range of its entries.
  commands,  \* has <<i, t, v>> if entry <<i, t>> carries command v
  acked,     \* acked[n] has <<i, t>> if n told the leader of term t that it
             \* stores entry <<i, t>>. It takes the place of matchIndex.
  committed, \* has <<i, t>> if the leader of term t raised its commitIndex to
             \* i. Followers receive this as leaderCommit.

  \* Reads (part 6):
  round,     \* round[t]: the newest round of heartbeats of the leader of t
  echoed,    \* echoed[n][t]: the newest of these rounds that n responded to
  waiting,   \* has <<r, t, i, k>> if the leader of t received read r during
             \* round k, and chose index i for it
  answers,   \* has <<r, i>> if a leader confirmed index i for read r

  \* History, for the properties and the proof. No node stores it.
  elected,   \* has <<t, n>> if n became the leader of term t
  electors,  \* electors[t]: the nodes whose votes that leader counted
  applied,   \* has <<i, t, v>> if some node applied entry <<i, t>>, command v
  before,    \* has <<r, i, t>> if <<i, t>> was in committed when read r began
  results    \* has <<r, i>> if read r returned index i to its client

\* Groups of variables, to keep UNCHANGED short.
memory   == <<term, role, log, commit>>
disk     == <<diskTerm, diskLog, snapshot>>
election == <<requests, votes, elected, electors>>
entries  == <<leaderLog, commands>>
progress == <<acked, committed, applied>>
reads    == <<round, echoed, waiting, answers, before, results>>
vars     == <<memory, disk, election, entries, progress, reads>>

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

---------------------------------------------------------------------------
(* Part 1. Leader election (sections 5.2 and 5.4.1) *)

\* Node n sees the higher term t in some message, and becomes a follower.
AdvanceTerm(n, t) ==
  /\ t > term[n]
  /\ term' = [term EXCEPT ![n] = t] /\ role' = [role EXCEPT ![n] = "follower"]
  /\ UNCHANGED <<log, commit, disk, election, entries, progress, reads>>

\* The election timeout of n elapses, and it becomes a candidate in a new term.
\* The paper takes the next term. Any higher one is safe.
Campaign(n, t) ==
  /\ t > term[n]
  /\ term' = [term EXCEPT ![n] = t] /\ role' = [role EXCEPT ![n] = "candidate"]
  /\ UNCHANGED <<log, commit, disk, election, entries, progress, reads>>

\* A leader or candidate may give up at any time.
StepDown(n) ==
  /\ role' = [role EXCEPT ![n] = "follower"]
  /\ UNCHANGED <<term, log, commit, disk, election, entries, progress, reads>>

\* Node n sends RequestVote for term t, once that term is on its disk. The
\* request names an entry <<i, u>>, the same in all requests of n in term t. In
\* the paper it is the last entry. An earlier one is safe too, since it can only
\* lose votes. The role is not checked here, but in BecomeLeader.
RequestVotes(n, t, i, u) ==
  /\ t = diskTerm[n]
  /\ <<i, u>> \in diskLog[n]
  /\ \A <<c, s, j, w>> \in requests : c = n /\ s = t => j = i /\ w = u
  /\ requests' = requests \cup {<<n, t, i, u>>}
  /\ UNCHANGED <<memory, disk, votes, elected, electors, entries, progress>>
  /\ UNCHANGED reads

\* A log that ends with entry <<i, u>> is at least as up-to-date as log l: the
\* later term wins, and with equal terms the longer log wins.
AsUpToDate(i, u, l) == \A <<j, w>> \in l : w < u \/ (w = u /\ j <= i)

\* Node n grants the RequestVote of candidate c in term t. It must first have
\* entered t, by AdvanceTerm or Campaign, and have written t to its disk. A
\* candidate votes for itself by this rule, too.
\*
\* There is no variable votedFor: n looks up its earlier vote in votes. No crash
\* erases votes, so this step includes writing the vote to disk.
Vote(n, t, c) ==
  /\ t = diskTerm[n]
  /\ \A d \in Node : <<n, t, d>> \in votes => d = c  \* one vote in a term
  /\ \E <<d, s, i, u>> \in requests :
       /\ d = c /\ s = t                             \* the request of c in t
       /\ AsUpToDate(i, u, diskLog[n])               \* the election restriction
  /\ votes' = votes \cup {<<n, t, c>>}
  /\ UNCHANGED <<memory, disk, requests, elected, electors, entries, progress>>
  /\ UNCHANGED reads

\* Candidate n has the votes of all nodes in Q, and still has the entry that its
\* request named. Here and in later rules Q is a quorum: Next chooses it.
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
(* Part 2. Log replication (sections 5.3 and 5.4.2) *)

\* Leader n appends a client's command v at index i, after its last entry. The
\* paper takes the next index. Any higher one is safe. The entry also enters
\* leaderLog, so followers may receive it before it is on the leader's disk.
AppendEntry(n, i, v) ==
  /\ role[n] = "leader"
  /\ \A e \in log[n] : e[1] < i
  /\ log' = [log EXCEPT ![n] = @ \cup {<<i, term[n]>>}]
  /\ leaderLog' = [leaderLog EXCEPT ![term[n]] = @ \cup {<<i, term[n]>>}]
  /\ commands' = commands \cup {<<i, term[n], v>>}
  /\ UNCHANGED <<term, role, commit, disk, election, progress, reads>>

\* The entries of log l up to index i.
UpTo(l, i) == {e \in l : e[1] <= i}

\* At index i, log l has the same entry as the leader of term t.
Matches(l, t, i) == \E e \in l : e[1] = i /\ e \in leaderLog[t]

\* Log l up to index p, followed by the entries p + 1 to i of the leader of t.
Spliced(l, t, p, i) == UpTo(l, p) \cup {e \in UpTo(leaderLog[t], i) : e[1] > p}

\* Node n accepts an AppendEntries request with prevLogIndex p and the entries
\* p + 1 to i. The request comes from the leader of term[n], so n ignores the
\* leaders of older terms.
Accept(n, p, i) ==
  \* The consistency check: n's entry at p has the term prevLogTerm. Node n
  \* skips it for a committed entry, which a snapshot may have replaced.
  /\ p <= commit[n] \/ Matches(log[n], term[n], p)
  \* The request's last entry is new to n. Otherwise the log stays as it is,
  \* because a delayed request must not cut off later entries.
  /\ \E e \in leaderLog[term[n]] : e[1] = i /\ e \notin log[n]
  /\ log' = [log EXCEPT ![n] = Spliced(@, term[n], p, i)]
  /\ role' = [role EXCEPT ![n] = "follower"]
  /\ UNCHANGED <<term, commit, disk, election, entries, progress, reads>>

\* The entries up to index i that the leader of term t has created itself. Those
\* that it has inherited from earlier terms are left out.
CreatedIn(t, i) == {e \in leaderLog[t] : e[1] <= i /\ e[2] = t}

\* Node n responds to the leader of term t with success: up to index i, its disk
\* has that leader's log. The step records only the entries of term t, because
\* Commit counts no others. A leader counts its own copy by this rule, too.
Acknowledge(n, t, i) ==
  /\ t = diskTerm[n]
  /\ i <= snapshot[n] \/ Matches(diskLog[n], t, i)
  /\ acked' = [acked EXCEPT ![n] = @ \cup CreatedIn(t, i)]
  /\ UNCHANGED <<memory, disk, election, entries, committed, applied, reads>>

\* Leader n commits index i, and with it all earlier ones. The third condition
\* says two things: a quorum stores entry <<i, term[n]>>, and so the entry at i
\* is of the leader's own term. An entry of an older term can be overwritten
\* even if a quorum stores it (figure 8). So the leader commits it only together
\* with a later entry of its own term.
Commit(n, i, Q) ==
  /\ role[n] = "leader"
  /\ i > commit[n]
  /\ \A m \in Q : <<i, term[n]>> \in acked[m]
  /\ commit' = [commit EXCEPT ![n] = i]
  /\ committed' = committed \cup {<<i, term[n]>>}
  /\ UNCHANGED <<term, role, log, disk, election, entries, acked, applied>>
  /\ UNCHANGED reads

\* The leader of term t may have sent a leaderCommit of i or more: it, or an
\* earlier leader, has committed that far.
Announced(t, i) == \E <<j, u>> \in committed : u <= t /\ i <= j

\* Follower n raises its commitIndex to i, as leaderCommit allows. It goes only
\* as far as its log is known to match the leader's.
LearnCommit(n, i) ==
  /\ i > commit[n]
  /\ Announced(term[n], i)
  /\ Matches(log[n], term[n], i)
  /\ commit' = [commit EXCEPT ![n] = i]
  /\ UNCHANGED <<term, role, log, disk, election, entries, progress, reads>>

\* Node n applies the committed entry <<i, t>>, with command v, to its state
\* machine. There is no lastApplied: the properties hold for any order.
Apply(n, i, t, v) ==
  /\ i <= commit[n]
  /\ <<i, t>> \in log[n]
  /\ <<i, t, v>> \in commands
  /\ applied' = applied \cup {<<i, t, v>>}
  /\ UNCHANGED <<memory, disk, election, entries, acked, committed, reads>>

---------------------------------------------------------------------------
(* Part 3. The disk, and crashes                                              *)
(*                                                                            *)
(* A node's memory runs ahead of its disk. Writes complete in order, so the   *)
(* disk repeats the steps of the memory later.                                *)

\* The write of term t completes.
SyncTerm(n, t) ==
  /\ t > diskTerm[n]
  /\ t <= term[n]
  /\ diskTerm' = [diskTerm EXCEPT ![n] = t]
  /\ UNCHANGED <<memory, diskLog, snapshot, election, entries, progress, reads>>

\* The write of the entries p + 1 to i completes. This is the rule Accept, with
\* diskTerm and diskLog in place of term and log. A leader writes its own
\* entries by this rule, too. With p = 0, it is the write of a received snapshot
\* (part 5). A real disk writes only entries that were in memory. Safety does
\* not depend on that, so the rule does not require it.
SyncEntries(n, p, i) ==
  /\ p <= snapshot[n] \/ Matches(diskLog[n], diskTerm[n], p)
  /\ \E e \in leaderLog[diskTerm[n]] : e[1] = i /\ e \notin diskLog[n]
  /\ diskLog' = [diskLog EXCEPT ![n] = Spliced(@, diskTerm[n], p, i)]
  /\ UNCHANGED <<memory, diskTerm, snapshot, election, entries, progress>>
  /\ UNCHANGED reads

\* Node n crashes, and restarts as a follower with what is on its disk.
Crash(n) ==
  /\ term' = [term EXCEPT ![n] = diskTerm[n]]
  /\ log' = [log EXCEPT ![n] = diskLog[n]]
  /\ commit' = [commit EXCEPT ![n] = snapshot[n]]
  /\ role' = [role EXCEPT ![n] = "follower"]
  /\ UNCHANGED <<disk, election, entries, progress, reads>>

---------------------------------------------------------------------------
(* Part 4. The safety properties (figure 3) *)

\* Term t has, or once had, a leader. By Init, this is also true of term 0.
HasLeader(t) == <<0, 0>> \in leaderLog[t]

\* Logs k and l have the same entries up to index i.
Agree(k, l, i) == \A e \in Entry : e[1] <= i => (e \in k <=> e \in l)

\* At most one leader is elected in a term.
ElectionSafety ==
  \A <<t, m>> \in elected, n \in Node : <<t, n>> \in elected => m = n

\* If two logs have an entry with the same index and term, they are identical up
\* to that entry. Also, an index and a term determine the command.
LogMatching ==
  /\ \A m, n \in Node :
       \A e \in log[m] \cap log[n] : Agree(log[m], log[n], e[1])
  /\ \A <<i, t, v>> \in commands, w \in Command :
       <<i, t, w>> \in commands => v = w

\* If the leader of term t has committed index i, the leaders of all later terms
\* have the same entries as that leader up to i.
LeaderCompleteness ==
  \A <<i, t>> \in committed, u \in Term :
    t <= u /\ HasLeader(u) => Agree(leaderLog[t], leaderLog[u], i)

\* If a node has applied an entry at index i, no node applies another one there.
\* Also, each node whose commitIndex or snapshot has reached i has that entry.
StateMachineSafety ==
  \A <<i, t, v>> \in applied :
    /\ \A <<j, u, w>> \in applied : i = j => t = u /\ v = w
    /\ \A n \in Node : /\ i <= commit[n] => <<i, t>> \in log[n]
                       /\ i <= snapshot[n] => <<i, t>> \in diskLog[n]

---------------------------------------------------------------------------
(* Part 5. Snapshots (section 7)                                              *)
(*                                                                            *)
(* A real node discards the entries that its snapshot covers. Here they stay  *)
(* in the log, and stand for the contents of the snapshot.                    *)

\* Node n receives InstallSnapshot with lastIncludedIndex i. If n has the last
\* entry of the snapshot, it keeps its log. Otherwise the snapshot replaces it.
InstallSnapshot(n, i) ==
  /\ Announced(term[n], i)
  /\ \E e \in leaderLog[term[n]] : e[1] = i
  /\ log' = [log EXCEPT ![n] = IF Matches(@, term[n], i) THEN @
                               ELSE UpTo(leaderLog[term[n]], i)]
  /\ commit' = [commit EXCEPT ![n] = i]
  /\ role' = [role EXCEPT ![n] = "follower"]
  /\ UNCHANGED <<term, disk, election, entries, progress, reads>>

\* The write of a snapshot up to index i completes. Node n has taken it, or has
\* received it. Either way, it covers only entries that n knows to be committed.
SyncSnapshot(n, i) ==
  /\ \E t \in Term :
       t <= diskTerm[n] /\ Announced(t, i) /\ Matches(diskLog[n], t, i)
  /\ snapshot' = [snapshot EXCEPT ![n] = i]
  /\ UNCHANGED <<memory, diskTerm, diskLog, election, entries, progress, reads>>

---------------------------------------------------------------------------
(* Part 6. Reads (section 8, and section 6.4 of Ongaro's thesis)              *)
(*                                                                            *)
(* A read adds no entry to the log. The leader chooses an index for it, and   *)
(* then checks with a round of heartbeats that it is still the leader. Any    *)
(* node may serve the read once it has applied the log up to that index.      *)

core == <<memory, disk, election, entries, progress>>

\* Read r has begun. BeginRead copies committed, which always has <<0, 0>>.
HasBegun(r) == <<r, 0, 0>> \in before

\* A client begins read r. The history records what is committed at this time.
BeginRead(r) ==
  /\ ~HasBegun(r)
  /\ before' = before \cup {<<r, e[1], e[2]>> : e \in committed}
  /\ UNCHANGED <<core, round, echoed, waiting, answers, results>>

\* Leader n receives read r, and chooses index i, at least its commitIndex. A
\* new leader does not know which entries of older terms are committed, so i
\* must also lie after all entries of older terms in its log.
ReceiveRead(n, r, i) ==
  /\ HasBegun(r)
  /\ role[n] = "leader"
  /\ i >= commit[n]
  /\ \A <<j, u>> \in log[n] : u < term[n] => j < i
  /\ waiting' = waiting \cup {<<r, term[n], i, round[term[n]]>>}
  /\ UNCHANGED <<core, round, echoed, answers, before, results>>

\* The leader of term t sends the heartbeats of a new round k.
BeginRound(t, k) ==
  /\ k > round[t]
  /\ round' = [round EXCEPT ![t] = k]
  /\ UNCHANGED <<core, echoed, waiting, answers, before, results>>

\* Node n responds to a heartbeat of round k, and so confirms that it is still
\* in term t. This response does not wait for the disk.
Echo(n, t, k) ==
  /\ t = term[n]
  /\ k <= round[t]
  /\ echoed' = [echoed EXCEPT ![n][t] = IF k > @ THEN k ELSE @]
  /\ UNCHANGED <<core, round, waiting, answers, before, results>>

\* Node n confirms index i for read r. It has committed i, and a quorum has
\* responded to a round that began after the read arrived.
ConfirmRead(n, r, i, Q) ==
  /\ i <= commit[n]
  /\ \E <<s, t, j, k>> \in waiting :
       s = r /\ t = term[n] /\ j = i /\ \A m \in Q : echoed[m][t] > k
  /\ answers' = answers \cup {<<r, i>>}
  /\ UNCHANGED <<core, round, echoed, waiting, before, results>>

\* The answer reaches the node that serves read r.
EndRead(r, i) ==
  /\ <<r, i>> \in answers
  /\ results' = results \cup {<<r, i>>}
  /\ UNCHANGED <<core, round, echoed, waiting, answers, before>>

\* The index of a read is committed, and is at least every index that was
\* committed when the read began.
ReadSafety ==
  \A <<r, i>> \in results :
    /\ \E e \in committed : i <= e[1]
    /\ \A <<s, j, t>> \in before : s = r => j <= i

---------------------------------------------------------------------------
(* Part 7. The whole specification *)

\* The steps that do not depend on who the members are. JointRules.tla, which
\* adds membership changes, uses them as they are.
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

---------------------------------------------------------------------------
(* Part 8. A small model, for RaftRules.cfg                                   *)
(*                                                                            *)
(* Spec has too many states for TLC, even with three nodes. This model starts *)
(* in Init and takes only some of the steps of Next, so each of its behaviors *)
(* is one of Spec. The proof does not use it.                                 *)
(*                                                                            *)
(* S1 and S3 are the candidates, and compete for the vote of S2. They never   *)
(* learn of a higher term, so an old leader stays active beside a new one.    *)
(* S2 follows either of them. It may crash, and take a snapshot of its first  *)
(* entry. There is no InstallSnapshot, and there are no reads.                *)

\* Node n has a write in flight.
IsWriting(n) == term[n] # diskTerm[n] \/ log[n] # diskLog[n]

\* The model crashes a node only when that loses a write.
CrashDuringWrite(n) == IsWriting(n) /\ Crash(n)

\* The rules of Next, each for only some of its arguments.
SmallNext ==
  \/ \E c \in {"S1", "S3"}, t \in Term \ {0} :
       \/ Campaign(c, t)
       \/ \E i \in Index, u \in Term : RequestVotes(c, t, i, u)
       \/ Vote(c, t, c)
       \/ Vote("S2", t, c)
  \/ \E t \in Term : AdvanceTerm("S2", t)
  \/ \E i \in Index : LearnCommit("S2", i)
  \/ SyncSnapshot("S2", 1)
  \/ CrashDuringWrite("S2")
  \/ \E n \in Node :
       \/ \E t \in Term : SyncTerm(n, t)
       \/ \E Q \in Quorum : BecomeLeader(n, Q)
  \/ \E n \in Node, i \in Index \ {0} :
       \/ \E v \in Command : AppendEntry(n, i, v)
       \/ \E p \in Index : Accept(n, p, i) \/ SyncEntries(n, p, i)
       \/ \E t \in Term : Acknowledge(n, t, i)
       \/ \E Q \in Quorum : Commit(n, i, Q)
       \/ \E t \in Term, v \in Command : Apply(n, i, t, v)

SmallSpec == Init /\ [][SmallNext]_vars

\* Node n has yet to vote for itself, or to acknowledge or apply an entry.
HasWorkLeft(n) ==
  \/ role[n] = "candidate" /\ <<n, term[n], n>> \notin votes
  \/ \E <<i, t>> \in log[n] \ {<<0, 0>>} :
       \/ t = term[n] /\ <<i, t>> \notin acked[n]
       \/ i <= commit[n] /\ \A v \in Command : <<i, t, v>> \notin applied

\* S1 and S3 both campaign in term 1. Then they take turns, as in figure 8.
HasTurn(c, t) == t = 1 \/ c = (IF t % 2 = 1 THEN "S1" ELSE "S3")

\* The model takes only steps that satisfy this formula. RaftRules.cfg makes it
\* an action constraint: TLC does not continue after a step that violates it.
SmallSteps ==
  \* No node changes its memory until all have finished their writes and their
  \* other work. The exception is a crash, which ends a write.
  /\ \/ UNCHANGED memory
     \/ \A n \in Node : ~IsWriting(n) /\ ~HasWorkLeft(n)
     \/ \E n \in Node : IsWriting(n) /\ ~IsWriting(n)'
  \* A disk writes exactly what is in the memory.
  /\ \A n \in Node : /\ diskTerm'[n] \in {diskTerm[n], term[n]}
                     /\ diskLog'[n] \in {diskLog[n], log[n]}
  \* A node campaigns in its turn, for the first term without a leader. S2
  \* learns of a term from a request.
  /\ \A n \in Node : term'[n] > term[n] =>
       IF role'[n] = "candidate"
       THEN /\ HasTurn(n, term'[n])
            /\ HasLeader(term'[n] - 1) /\ ~HasLeader(term'[n])
       ELSE \E <<c, t, i, u>> \in requests : t = term'[n]
  \* A request names the candidate's last entry.
  /\ \A <<c, t, i, u>> \in requests' \ requests : UpTo(log[c], i) = log[c]
  \* A new entry takes the next index.
  /\ \A <<i, t, v>> \in commands' \ commands :
       \E e \in leaderLog[t] : e[1] = i - 1
=============================================================================
