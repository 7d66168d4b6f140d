------------------------------- MODULE Scale --------------------------------
\* A scaler that takes a sample and decides once in each tick. Loads are counted in
\* halves of the target of one replica. Only the last ticks are remembered, so the
\* states are finite although behaviors have no bound.
EXTENDS Integers, Sequences

CONSTANTS
    Loads,
    Unsure,                 \* how many replicas may be starting or silent
    Least, Most,            \* the bounds
    Tolerance,              \* in percent
    UpWindow, DownWindow,   \* in ticks, at least 1
    Step, Period,           \* at most Step replicas more or fewer in Period ticks
    Idle, StartTimeout,     \* in ticks, at least 1
    MaxCrashes

VARIABLES
    up,        \* whether the scaler runs
    replicas,  \* kept by the platform
    past,      \* the samples of the last ticks, the latest first; lost in a crash
    crashes

vars == <<up, replicas, past, crashes>>

Min(S) == CHOOSE x \in S : \A y \in S : x <= y
Max(S) == CHOOSE x \in S : \A y \in S : x >= y

Memory == Max({UpWindow, DownWindow, Period, Idle, StartTimeout})
Gap == [replicas |-> -1, starting |-> 0, missing |-> 0, load |-> 0]
Nothing == [i \in 1..Memory |-> Gap]

Samples == {s \in [replicas : {replicas}, starting : 0..Unsure, missing : 0..Unsure, load : Loads] :
                s.starting + s.missing <= Min({Unsure, replicas})}

Known(s) == s.replicas = 0 \/ s.starting + s.missing < s.replicas
\* Load that arrives while no replica reports can cause a rise, but never a fall.
HasLoad(s) == Known(s) \/ s.load > 0
Needed(load) == (load + 1) \div 2

\* What is not known speaks against a change.
Recommended(s) ==
    LET most == s.load + 2 * s.missing IN
    IF ~HasLoad(s) THEN s.replicas
    ELSE IF 100 * s.load > 2 * s.replicas * (100 + Tolerance) THEN Needed(s.load)
    ELSE IF 100 * most < 2 * (s.replicas - s.starting) * (100 - Tolerance) THEN Needed(most)
    ELSE s.replicas

Window(h, ticks) == {i \in 1..ticks : h[i] # Gap}
\* An earlier sample without a load counts as a gap. Decision handles the latest one.
Measured(h, ticks) == {i \in 1..ticks : i = 1 \/ HasLoad(h[i])}
Covers(h, ticks) == \A i \in 1..ticks + 1 : Known(h[i])
Rose(h, ticks) == \E i, j \in Window(h, ticks) : i < j /\ h[i].replicas > h[j].replicas

Stabilized(h) ==
    LET low == Min({Recommended(h[i]) : i \in Measured(h, UpWindow)})
        high == Max({Recommended(h[i]) : i \in Measured(h, DownWindow)})
    IN Min({Max({replicas, low}), high})

Hesitates(h) ==
    \/ ~Covers(h, DownWindow)
    \/ h[1].starting > 0 /\ Rose(h, StartTimeout)
    \/ Rose(h, DownWindow)

Limited(h, n) ==
    LET before == h[Max(Window(h, Period))].replicas IN
    IF n > replicas THEN Min({n, Max({replicas, before + Step})})
    ELSE IF Hesitates(h) THEN replicas
    ELSE Max({n, Min({replicas, before - Step})})

SeenIdle(h) == Covers(h, Idle) /\ \A i \in 1..Idle : Known(h[i]) /\ h[i].load = 0 /\ h[i].missing = 0
Awake(h) == IF h[1].load > 0 \/ (replicas > 0 /\ ~SeenIdle(h)) THEN 1 ELSE 0

Decision(h, limited) ==
    IF ~HasLoad(h[1]) THEN replicas
    ELSE Min({Most, Max({Least, Awake(h), limited})})

-----------------------------------------------------------------------------
\* Go: decide
Decide ==
    /\ up
    /\ \E h \in {<<s>> \o past : s \in Samples} :
        \* Bound names, unlike arguments, are evaluated once in TLC's liveness check.
        /\ \E wanted \in {Stabilized(h)} : \E limited \in {Limited(h, wanted)} :
            replicas' = Decision(h, limited)
        /\ past' = SubSeq(h, 1, Memory)
    /\ UNCHANGED <<up, crashes>>

\* A tick without a sample.
\* Go: miss
Miss ==
    /\ up
    /\ past' = SubSeq(<<Gap>> \o past, 1, Memory)
    /\ UNCHANGED <<up, replicas, crashes>>

Crash ==
    /\ up /\ crashes < MaxCrashes
    /\ up' = FALSE /\ past' = Nothing /\ crashes' = crashes + 1
    /\ UNCHANGED replicas

\* Go: Recover
Recover ==
    /\ ~up /\ up' = TRUE
    /\ UNCHANGED <<replicas, past, crashes>>

Init == up = TRUE /\ replicas = Most /\ past = Nothing /\ crashes = 0

Next ==
    \/ Decide
    \/ Miss
    \/ Crash
    \/ Recover

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
WithinBounds == replicas \in Least..Most

Fell == past[1] # Gap /\ replicas < past[1].replicas

\* After a fall, the replicas would have carried the load of every tick of the
\* window, with one set aside for each that was silent. No tick is unknown.
SafeFall == Fell => \A i \in 1..DownWindow :
    /\ past[i] # Gap /\ Known(past[i])
    /\ past[i].load <= 2 * (replicas - past[i].missing)

\* A rise beyond the first replica was needed by every sample of the window that has
\* a load, or only restores what there was.
NeededRise == past[1] # Gap /\ replicas > Max({1, past[1].replicas}) =>
    \A i \in Measured(past, UpWindow) : replicas <= Max({Needed(past[i].load), past[i].replicas})

\* Overload throughout the window adds replicas, whether or not any is ready, unless
\* the maximum or an earlier rise in the period forbids that.
RisesUnderLoad ==
    LET n == past[1].replicas IN
    (/\ \A i \in 1..UpWindow : past[i].replicas = n /\ 100 * past[i].load > 2 * n * (100 + Tolerance)
     /\ \A i \in Window(past, Period) : past[i].replicas >= n
     /\ n \in 0..Most - 1) => replicas > n

\* As in the HPA, a change is measured from the beginning of the period.
RateLimit == past[1] # Gap /\ past[Period] # Gap =>
    /\ replicas > past[1].replicas => replicas <= past[Period].replicas + Step
    /\ Fell => replicas >= past[Period].replicas - Step

ZeroOnlyWhenIdle == replicas = 0 => \A i \in Window(past, Idle) : past[i].load = 0

\* Under a load that stays the same, the replicas come to rest where they suit it.
Steady == \A i \in 1..2 : past[i] # Gap /\ past[i].load = past[1].load /\ past[i].starting + past[i].missing = 0
AtRest == replicas = past[1].replicas /\ replicas = Min({Most, Max({Least, Recommended(past[1])})})
Settles == []<>(~Steady) \/ <>[]AtRest
FairSpec == Spec /\ WF_vars(Decide /\ Steady')
=============================================================================
