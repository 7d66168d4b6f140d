------------------------------ MODULE MCErase -------------------------------
\* A named node is removed, or runs on an old copy of its disk.
EXTENDS ClusterID

Pair == {11, 12}

Member(n, data) == [WithName("production", n, Pair, data) EXCEPT !.founders = {1}]
Current(n) == [Grown(NamedDisk(n, Pair)) EXCEPT !.data = @ \cup {1}]

\* The other node loses its disk at any time.
Removed ==
    [Story([n \in Pair |-> Member(n, Current(n))]) EXCEPT !.faults = {<<"remove", 12>>, <<"lose", 11>>}, !.delays = 1]

\* The removed node has a group outside the log, which acknowledges a write.
Outside(kind) ==
    [Removed EXCEPT !.machines[12].disk.outside = kind, !.faults = @ \cup {<<"write", 12>>}]

\* The founder runs on a copy from the time when it was the only voter.
OldCopy == [Stopped(Member(11, NamedDisk(11, {11}))) EXCEPT !.genuine = FALSE]

\* The other node has the only copy of a later write, and was removed.
Reverted ==
    LET removed == [Current(12) EXCEPT !.removed = TRUE, !.log = [index |-> 3, voters |-> {110}]]
    IN Story([n \in Pair |-> IF n = 11 THEN OldCopy ELSE Stopped(Member(n, removed))])

\* Two other nodes have a quorum.
Overtaken ==
    LET all == {11, 12, 13}
        member(n) == [Member(n, Grown(NamedDisk(n, all))) EXCEPT !.dns = all]
    IN Story([n \in all |-> IF n = 11 THEN [OldCopy EXCEPT !.dns = all] ELSE member(n)])

MCStories ==
    [removed |-> Removed, reverted |-> Reverted, overtaken |-> Overtaken,
     causal |-> Outside("deliverable"), forgotten |-> Outside("unknown")]
=============================================================================
