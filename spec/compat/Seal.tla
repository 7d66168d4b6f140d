-------------------------------- MODULE Seal --------------------------------
(***************************************************************************)
(* Restore in compat/raft. A leader commits a seal, and then stores the    *)
(* backup as a snapshot far after it. A server that has loaded that        *)
(* snapshot is seeded. Seeded and unseeded servers run Raft together.      *)
(*                                                                         *)
(* An election is one step, and so is a request with its response.         *)
(* Stores.tla has the calls of the stores.                                 *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS Servers, MaxTerm, MaxCommands, MaxSeals,
    Checkpoints, \* whether leaders also take ordinary snapshots
    Gap          \* the distance from a seal to its snapshot

\* Each leader appends one void entry, and none may reach the snapshot.
ASSUME Gap >= MaxTerm

VARIABLES
    term,
    log,        \* it begins with the entries that the snapshot stands for
    base,       \* the index of the snapshot that the core has loaded, or 0
    stored,     \* the newest snapshot in the store, as a log
    leaders,
    match,      \* match[l][f] is the index that f has acknowledged to leader l
    proposed,   \* how many commands and seals there have been
    decided     \* history: the effects that leaders have committed, and when

vars == <<term, log, base, stored, leaders, match, proposed, decided>>

Max(S) == CHOOSE x \in S : \A y \in S : y <= x
Quorums == {Q \in SUBSET Servers : 2 * Cardinality(Q) > Cardinality(Servers)}
IsPrefix(a, b) == Len(a) <= Len(b) /\ a = SubSeq(b, 1, Len(a))
Entry(t, kind) == [term |-> t, kind |-> kind]
LastTerm(n) == IF log[n] = <<>> THEN 0 ELSE log[n][Len(log[n])].term
NoMatch == [f \in Servers |-> 0]

\* What an FSM sees of a log. A seal stands for the restore of its backup.
Effects(entries) == SelectSeq(entries, LAMBDA e : e.kind \in {"command", "seal"})

\* The seals whose snapshots a server has not loaded.
Seals(n) == {i \in base[n] + 1 .. Len(log[n]) : log[n][i].kind = "seal"}

\* The snapshot for the seal at index i. It has the seal's term.
Backup(n, i) == SubSeq(log[n], 1, i) \o [j \in 1..Gap |-> Entry(log[n][i].term, "gap")]

CommitIndex(l, acknowledged) ==
    Max({0} \cup {i \in 1..Len(log[l]) :
        /\ log[l][i].term = term[l]
        /\ {l} \cup {f \in Servers : acknowledged[f] >= i} \in Quorums})

Init ==
    /\ term = [n \in Servers |-> 1]
    /\ log = [n \in Servers |-> <<>>]
    /\ base = [n \in Servers |-> 0]
    /\ stored = log
    /\ leaders \in {{n} : n \in Servers}
    /\ match = [l \in Servers |-> NoMatch]
    /\ proposed = [kind \in {"command", "seal"} |-> 0]
    /\ decided = {}

-----------------------------------------------------------------------------

UpToDate(c, v) ==
    \/ LastTerm(c) > LastTerm(v)
    \/ LastTerm(c) = LastTerm(v) /\ Len(log[c]) >= Len(log[v])

(* Loading the snapshot drops the void entries, and so can lower the last  *)
(* term of a log. The terms then no longer show which log is ahead.        *)
Grants(v, c) ==
    IF Len(log[c]) < base[v] THEN FALSE
    ELSE IF Len(log[v]) < base[c] THEN TRUE
    ELSE UpToDate(c, v)

Elect(c, Q) ==
    LET t == Max({term[v] : v \in Q}) + 1 IN
    /\ c \in Q /\ t <= MaxTerm
    /\ \A v \in Q : Grants(v, c)
    /\ term' = [n \in Servers |-> IF n \in Q THEN t ELSE term[n]]
    /\ leaders' = (leaders \ Q) \cup {c}
    /\ match' = [n \in Servers |-> IF n \in Q THEN NoMatch ELSE match[n]]
    /\ log' = [log EXCEPT ![c] = Append(@, Entry(t, "noop"))]
    /\ UNCHANGED <<base, stored, proposed, decided>>

Propose(l, kind, limit) ==
    /\ l \in leaders /\ proposed[kind] < limit
    /\ Seals(l) = {}
    /\ log' = [log EXCEPT ![l] = Append(@, Entry(term[l], kind))]
    /\ proposed' = [proposed EXCEPT ![kind] = @ + 1]
    /\ UNCHANGED <<term, base, stored, leaders, match, decided>>

HasBaseOf(f, l) ==
    IF base[l] = 0 \/ base[l] < base[f] THEN TRUE
    ELSE Len(log[f]) >= base[l] /\ log[f][base[l]].term = log[l][base[l]].term

(* A follower acknowledges the entries up to its own snapshot unseen. So a *)
(* seeded one acknowledges whatever an unseeded leader sends.              *)
Replicate(l, f) ==
    LET last == Len(log[l])
        new == {i \in Max({base[l], base[f]}) + 1 .. last : i > Len(log[f]) \/ log[f][i].term # log[l][i].term}
        first == CHOOSE i \in new : \A j \in new : i <= j
        acknowledged == [match[l] EXCEPT ![f] = last]
        effects == Effects(SubSeq(log[l], 1, CommitIndex(l, acknowledged)))
    IN  /\ l \in leaders /\ f # l /\ term[f] <= term[l] /\ match[l][f] < last
        /\ HasBaseOf(f, l)
        /\ term' = [term EXCEPT ![f] = term[l]]
        /\ leaders' = leaders \ {f}
        /\ log' = IF new = {} THEN log
                  ELSE [log EXCEPT ![f] = SubSeq(@, 1, first - 1) \o SubSeq(log[l], first, last)]
        /\ match' = [match EXCEPT ![l] = acknowledged, ![f] = NoMatch]
        /\ decided' = IF effects = <<>> \/ \E d \in decided : d.effects = effects /\ d.term <= term[l] THEN decided
                      ELSE decided \cup {[term |-> term[l], effects |-> effects]}
        /\ UNCHANGED <<base, stored, proposed>>

Store(n, snapshot) ==
    /\ Len(snapshot) > Len(stored[n])
    /\ stored' = [stored EXCEPT ![n] = snapshot]
    /\ UNCHANGED <<term, log, base, leaders, match, proposed, decided>>

SaveBackup(l) ==
    /\ l \in leaders
    /\ \E i \in Seals(l) : i <= CommitIndex(l, match[l]) /\ Store(l, Backup(l, i))

Checkpoint(l) ==
    /\ Checkpoints /\ l \in leaders
    /\ \E i \in 1..CommitIndex(l, match[l]) : (\A s \in Seals(l) : i < s) /\ Store(l, SubSeq(log[l], 1, i))

SendSnapshot(l, f) ==
    /\ l \in leaders /\ term[f] <= term[l] /\ ~HasBaseOf(f, l)
    /\ Store(f, SubSeq(log[l], 1, base[l]))

(* The core restarts from the stored snapshot, or installs it. That can be *)
(* much later, and after a crash it does not bring the sender's term.      *)
Load(n) ==
    LET snapshot == stored[n]
        i == Len(snapshot)
        continues == Len(log[n]) >= i /\ log[n][i].term = snapshot[i].term
    IN  /\ i > base[n]
        /\ base' = [base EXCEPT ![n] = i]
        /\ log' = [log EXCEPT ![n] = IF continues THEN @ ELSE snapshot]
        /\ term' = [term EXCEPT ![n] = Max({@, snapshot[i].term})]
        /\ leaders' = leaders \ {n}
        /\ match' = [match EXCEPT ![n] = NoMatch]
        /\ UNCHANGED <<stored, proposed, decided>>

Next == \E n \in Servers :
    \/ \E Q \in Quorums : Elect(n, Q)
    \/ Propose(n, "command", MaxCommands) \/ Propose(n, "seal", MaxSeals)
    \/ \E f \in Servers : Replicate(n, f) \/ SendSnapshot(n, f)
    \/ SaveBackup(n) \/ Checkpoint(n) \/ Load(n)

Spec == Init /\ [][Next]_vars
Symmetry == Permutations(Servers)

-----------------------------------------------------------------------------

\* All FSMs see one sequence of commands and restores.
AllOrNone ==
    LET seen == {d.effects : d \in decided} \cup {Effects(stored[n]) : n \in Servers}
    IN  \A a, b \in seen : IsPrefix(a, b) \/ IsPrefix(b, a)

\* A leader has what was committed in earlier terms, before or after a seal.
NothingIsLost ==
    \A l \in leaders, d \in decided : d.term <= term[l] => IsPrefix(d.effects, Effects(log[l]))

\* An FSM stops at a seal. So only a seeded server may have a command after it.
OnlyVoidFollowsASeal ==
    \A n \in Servers : \A i \in Seals(n) : Effects(SubSeq(log[n], i + 1, Len(log[n]))) = <<>>

\* Seeded and unseeded servers never refuse each other.
EachQuorumCanElect == \A Q \in Quorums : \E c \in Q : \A v \in Q : Grants(v, c)

(* Reachability goals. *)

IsSeeded(n) == base[n] > 0

GoalAllAreSeeded == \A n \in Servers : IsSeeded(n)

GoalCommandAfterRestore ==
    \E d \in decided : Len(d.effects) > 1 /\ d.effects[1].kind = "seal" /\ d.effects[2].kind = "command"

GoalLaterLeaderSaves == \E l \in leaders : ~IsSeeded(l) /\ stored[l] # <<>> /\ \A d \in decided : d.term > d.effects[1].term

GoalSeededAcknowledgesVoid == \E l \in leaders, f \in Servers : ~IsSeeded(l) /\ IsSeeded(f) /\ match[l][f] > 0

GoalTwoRestores == \E n \in Servers : Len(SelectSeq(stored[n], LAMBDA e : e.kind = "seal")) = 2

GoalRestoreAfterCheckpoint == \E n \in Servers : base[n] \in 1 .. Gap - 1 /\ Len(stored[n]) > Gap + 1

\* By their terms, a seeded server would vote for one that lacks the seal.
GoalRivalHasLaterTerm ==
    \E v, c \in Servers : IsSeeded(v) /\ ~IsSeeded(c) /\ Seals(c) = {} /\ UpToDate(c, v)
=============================================================================
