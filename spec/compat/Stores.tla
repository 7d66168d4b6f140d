------------------------------- MODULE Stores -------------------------------
(***************************************************************************)
(* The stores of compat/raft. One server, the host, turns each record into *)
(* calls of its stores, and can crash between any two. The other servers   *)
(* run plain Raft, and store each record at once.                          *)
(*                                                                         *)
(* A log is the sequence of its terms, including those in the snapshot.    *)
(* A response is the last call of its record, so it waits for the others.  *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS Host, Others, MaxLength,
    Candidates, \* Candidates[t] are the servers that may campaign in term t
    Snapshots   \* whether the host receives snapshots

VARIABLES
    term, voted, role, log,
    base,       \* the index of the snapshot that the host's core knows
    disk,       \* the host's stores; logs is a set of <<index, term>>
    calls,      \* the calls that the host has yet to make
    arrived,    \* a stored snapshot that its core has not seen, as a set
    sent        \* all votes and acknowledgments

vars == <<term, voted, role, log, base, disk, calls, arrived, sent>>

Servers == {Host} \cup Others
Max(S) == CHOOSE x \in S : \A y \in S : y <= x
IsQuorum(S) == 2 * Cardinality(S) > Cardinality(Servers)
IsPrefix(a, b) == Len(a) <= Len(b) /\ a = SubSeq(b, 1, Len(a))
Last(entries) == IF entries = <<>> THEN 0 ELSE entries[Len(entries)]

Vote(t, by, for) == [kind |-> "vote", term |-> t, by |-> by, for |-> for]
Ack(t, by, entries) == [kind |-> "ack", term |-> t, by |-> by, entries |-> entries]
Votes == {m \in sent : m.kind = "vote"}
Acks == {m \in sent : m.kind = "ack"}

Elected(n, t) == IsQuorum({m.by : m \in {v \in Votes : v.term = t /\ v.for = n}})

\* The logs that a quorum has acknowledged in the term of their last entry.
Committed ==
    {a.entries : a \in {a \in Acks :
        /\ Last(a.entries) = a.term
        /\ IsQuorum({m.by : m \in {b \in Acks : b.term = a.term /\ IsPrefix(a.entries, b.entries)}})}}

\* Whether a leader of term t can know that these entries are committed.
IsCommitted(entries, t) == \E c \in Committed : Last(c) <= t /\ IsPrefix(entries, c)

-----------------------------------------------------------------------------
(* The calls: Writer in compat/raft/internal/storage. *)

Call(name, value) == <<[name |-> name, value |-> value]>>

\* Load may have adopted a term that is not stored. A vote then stores it.
TermCalls(t) == IF t = term[Host] THEN <<>> ELSE Call("CurrentTerm", t)

VoteCalls(t) ==
    LET store == IF t = disk.term THEN <<>> ELSE Call("CurrentTerm", t)
    IN  store \o Call("LastVoteCand", TRUE) \o Call("LastVoteTerm", t)

\* The calls that replace the host's log from an index on.
LogCalls(entries, from) ==
    LET delete == IF from <= Len(log[Host]) THEN Call("DeleteRange", from..Len(log[Host])) ELSE <<>>
    IN  delete \o Call("StoreLogs", {<<i, entries[i]>> : i \in from..Len(entries)})

Indexes(logs) == {e[1] : e \in logs}
TermAt(logs, i) == IF i \in Indexes(logs) THEN (CHOOSE e \in logs : e[1] = i)[2] ELSE 0
Without(logs, indexes) == {e \in logs : e[1] \notin indexes}

\* dropReplacedLogs: the log stays only if it continues the snapshot.
Continuing(logs, snapshot) ==
    LET i == Len(snapshot)
        contradicts == IF TermAt(logs, i) # 0 THEN TermAt(logs, i) # Last(snapshot)
                       ELSE TermAt(logs, i + 1) \in 1 .. Last(snapshot) - 1
    IN  IF Max({0} \cup Indexes(logs)) < i \/ contradicts THEN {} ELSE logs

\* Load: what a start makes of the stores.
Loaded ==
    LET logs == Continuing(disk.logs, disk.snapshot)
        last == Max({Len(disk.snapshot)} \cup Indexes(logs))
        entries == [i \in 1..last |-> IF i <= Len(disk.snapshot) THEN disk.snapshot[i] ELSE TermAt(logs, i)]
        t == Max({disk.term, disk.voteTerm, Last(entries)})
    IN  [logs |-> logs, log |-> entries, term |-> t, voted |-> t > 0 /\ disk.voteTerm = t]

\* The host takes the next input once its calls have returned.
Idle(n) == n = Host => calls = <<>>

WriteAndSend(n, storeCalls, m) ==
    IF n = Host THEN calls' = storeCalls \o Call("send", m) /\ UNCHANGED sent
    ELSE sent' = sent \cup {m} /\ UNCHANGED calls

MakeCall ==
    LET c == Head(calls) IN
    /\ calls # <<>>
    /\ calls' = Tail(calls)
    /\ sent' = IF c.name = "send" THEN sent \cup {c.value} ELSE sent
    /\ disk' = CASE c.name = "CurrentTerm"  -> [disk EXCEPT !.term = c.value]
                 [] c.name = "LastVoteCand" -> [disk EXCEPT !.hasCandidate = c.value]
                 [] c.name = "LastVoteTerm" -> [disk EXCEPT !.voteTerm = c.value]
                 [] c.name = "DeleteRange"  -> [disk EXCEPT !.logs = Without(@, c.value)]
                 [] c.name = "StoreLogs"    -> [disk EXCEPT !.logs = Without(@, Indexes(c.value)) \cup c.value]
                 [] c.name = "dropReplaced" -> [disk EXCEPT !.logs = Continuing(@, c.value)]
                 [] c.name = "send"         -> disk
    /\ UNCHANGED <<term, voted, role, log, base, arrived>>

\* Load's own call is repeated by the next one, so a crash in it adds nothing.
Crash ==
    /\ disk' = [disk EXCEPT !.logs = Loaded.logs]
    /\ term' = [term EXCEPT ![Host] = Loaded.term]
    /\ voted' = [voted EXCEPT ![Host] = Loaded.voted]
    /\ role' = [role EXCEPT ![Host] = "follower"]
    /\ log' = [log EXCEPT ![Host] = Loaded.log]
    /\ base' = Len(disk.snapshot)
    /\ calls' = <<>>
    /\ arrived' = {}
    /\ UNCHANGED sent

-----------------------------------------------------------------------------

Init ==
    /\ term = [n \in Servers |-> 0]
    /\ voted = [n \in Servers |-> FALSE]
    /\ role = [n \in Servers |-> "follower"]
    /\ log = [n \in Servers |-> <<>>]
    /\ base = 0
    /\ disk = [term |-> 0, hasCandidate |-> FALSE, voteTerm |-> 0, logs |-> {}, snapshot |-> <<>>]
    /\ calls = <<>>
    /\ arrived = {}
    /\ sent = {}

Enter(n, t, newRole, votes) ==
    /\ term' = [term EXCEPT ![n] = t]
    /\ role' = [role EXCEPT ![n] = newRole]
    /\ voted' = [voted EXCEPT ![n] = votes \/ (t = term[n] /\ @)]

Campaign(n) ==
    LET t == term[n] + 1 IN
    /\ Idle(n) /\ t <= Len(Candidates) /\ n \in Candidates[t]
    /\ Enter(n, t, "candidate", TRUE)
    /\ WriteAndSend(n, VoteCalls(t), Vote(t, n, n))
    /\ UNCHANGED <<log, base, disk, arrived>>

\* A candidate asks once, so it does not matter who got an earlier vote.
GrantVote(n, c) ==
    LET t == term[c] IN
    /\ Idle(n) /\ Idle(c) /\ role[c] = "candidate" /\ ~Elected(c, t)
    /\ t > term[n] \/ (t = term[n] /\ ~voted[n])
    /\ \/ Last(log[c]) > Last(log[n])
       \/ Last(log[c]) = Last(log[n]) /\ Len(log[c]) >= Len(log[n])
    /\ Enter(n, t, "follower", TRUE)
    /\ WriteAndSend(n, VoteCalls(t), Vote(t, n, c))
    /\ UNCHANGED <<log, base, disk, arrived>>

Leads(n) == role[n] = "candidate" /\ Elected(n, term[n])

Propose(n) ==
    LET entries == Append(log[n], term[n]) IN
    /\ Idle(n) /\ Leads(n) /\ Len(entries) <= MaxLength
    /\ log' = [log EXCEPT ![n] = entries]
    /\ WriteAndSend(n, LogCalls(entries, Len(entries)), Ack(term[n], n, entries))
    /\ UNCHANGED <<term, voted, role, base, disk, arrived>>

(* A leader may send entries before it has stored them. The host           *)
(* acknowledges those up to its snapshot unseen.                           *)
Replicate(l, n) ==
    LET entries == log[l]
        skipped == IF n = Host THEN base ELSE 0
        new == {i \in skipped + 1 .. Len(entries) : i > Len(log[n]) \/ log[n][i] # entries[i]}
        from == CHOOSE i \in new : \A j \in new : i <= j
        ack == Ack(term[l], n, entries)
    IN  /\ Idle(n) /\ n # l /\ term[n] <= term[l] /\ entries # <<>> /\ Leads(l) /\ ack \notin sent
        /\ Enter(n, term[l], "follower", FALSE)
        /\ log' = IF new = {} THEN log
                  ELSE [log EXCEPT ![n] = SubSeq(@, 1, from - 1) \o SubSeq(entries, from, Len(entries))]
        /\ WriteAndSend(n, TermCalls(term[l]) \o (IF new = {} THEN <<>> ELSE LogCalls(entries, from)), ack)
        /\ UNCHANGED <<base, disk, arrived>>

\* The sink is closed beside all other calls, and before the term is stored.
StoreSnapshot(l, i) ==
    LET snapshot == SubSeq(log[l], 1, i) IN
    /\ Snapshots /\ arrived = {} /\ i > Len(disk.snapshot)
    /\ term[Host] <= term[l] /\ Leads(l) /\ IsCommitted(snapshot, term[l])
    /\ disk' = [disk EXCEPT !.snapshot = snapshot]
    /\ arrived' = {[term |-> term[l], snapshot |-> snapshot]}
    /\ UNCHANGED <<term, voted, role, log, base, calls, sent>>

InstallSnapshot(m) ==
    LET i == Len(m.snapshot)
        continues == Len(log[Host]) >= i /\ log[Host][i] = Last(m.snapshot)
    IN  /\ Idle(Host) /\ m.term >= term[Host]
        /\ Enter(Host, m.term, "follower", FALSE)
        /\ log' = [log EXCEPT ![Host] = IF continues THEN @ ELSE m.snapshot]
        /\ base' = i
        /\ arrived' = {}
        /\ WriteAndSend(Host, TermCalls(m.term) \o Call("dropReplaced", m.snapshot), Ack(m.term, Host, m.snapshot))
        /\ UNCHANGED disk

\* The core has reached a later term meanwhile. The snapshot stays in the store.
RefuseSnapshot(m) ==
    /\ m.term < term[Host]
    /\ arrived' = {}
    /\ UNCHANGED <<term, voted, role, log, base, disk, calls, sent>>

\* Trim deletes logs that the snapshot covers, and that are committed.
Trim(i) ==
    /\ Idle(Host) /\ i \in Indexes(disk.logs) /\ i <= Len(disk.snapshot)
    /\ IsCommitted(SubSeq(log[Host], 1, i), term[Host])
    /\ disk' = [disk EXCEPT !.logs = Without(@, 1..i)]
    /\ UNCHANGED <<term, voted, role, log, base, calls, arrived, sent>>

Next ==
    \/ MakeCall \/ Crash
    \/ \E n \in Servers : Campaign(n) \/ Propose(n) \/ \E m \in Servers : GrantVote(n, m) \/ Replicate(n, m)
    \/ \E l \in Others : \E i \in 1..Len(log[l]) : StoreSnapshot(l, i)
    \/ \E m \in arrived : InstallSnapshot(m) \/ RefuseSnapshot(m)
    \/ \E i \in 1..MaxLength : Trim(i)

Spec == Init /\ [][Next]_vars

\* For the models.
Symmetry == Permutations(Others)
TwoOpenTerms == <<Servers, Servers>>
HostThenOther == <<{Host}, Others>>
HostOtherHost == <<{Host}, Others, {Host}>>

-----------------------------------------------------------------------------

OneLeaderPerTerm == \A t \in 1..Len(Candidates) : Cardinality({n \in Servers : Elected(n, t)}) <= 1

LogMatching ==
    LET logs == {log[n] : n \in Servers} \cup {a.entries : a \in Acks}
    IN  \A a, b \in logs : \A i \in 1..Len(a) : i <= Len(b) /\ a[i] = b[i] => SubSeq(a, 1, i) = SubSeq(b, 1, i)

LeaderCompleteness == \A c \in Committed, l \in Servers : Last(c) <= term[l] /\ Leads(l) => IsPrefix(c, log[l])

StateMachineSafety == \A a, b \in Committed \cup {disk.snapshot} : IsPrefix(a, b) \/ IsPrefix(b, a)

\* After a crash at any time, the host has the committed logs that it acknowledged.
CommittedLogsAreStored ==
    \A a \in Acks, c \in Committed : a.by = Host /\ a.term = Last(c) /\ IsPrefix(c, a.entries) => IsPrefix(c, Loaded.log)

\* After a crash at any time, the core accepts what Load returns.
AlwaysLoads ==
    LET loaded == Loaded
    IN  /\ Last(loaded.log) <= loaded.term
        /\ \A i \in 1..Len(loaded.log) : loaded.log[i] > 0 /\ (i > 1 => loaded.log[i - 1] <= loaded.log[i])

\* hashicorp/raft sees a vote only if both of its keys are set.
VoteSurvivesAMoveBack ==
    \A v \in Votes : v.by = Host => v.term <= disk.term /\ v.term <= disk.voteTerm /\ disk.hasCandidate

(* Reachability goals. *)

NextCallIs(name) == calls # <<>> /\ Head(calls).name = name

GoalTermWithoutVote == NextCallIs("LastVoteTerm") /\ disk.term > disk.voteTerm
GoalDeletedButNotStored == NextCallIs("StoreLogs") /\ \E a \in Acks : a.by = Host /\ Len(a.entries) > Len(Loaded.log)
GoalTermFromSnapshot == Loaded.term > disk.term
GoalSnapshotContradictsLog == Len(disk.snapshot) \in Indexes(disk.logs) /\ Loaded.logs = {}
GoalRefusedSnapshot == arrived = {} /\ Len(disk.snapshot) > Len(log[Host])
GoalHostCommits == Leads(Host) /\ log[Host] \in Committed /\ Last(log[Host]) = term[Host]
=============================================================================
