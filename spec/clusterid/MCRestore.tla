----------------------------- MODULE MCRestore ------------------------------
\* Nodes start from a backup or a recovery, beside the cluster that was taken for lost.
EXTENDS ClusterID

\* A region was lost. Its backup was restored elsewhere, and DNS has been switched.
\* Then the old machines boot.
Region ==
    LET old == {11, 12, 13}
        new == {21, 22, 23}
        lost(n) == [Stopped(WithName("production", n, new, NamedDisk(n, old))) EXCEPT !.peers = StoredBy(NamedDisk(n, old))]
        successor(n) == WithName("production", n, new, RestoredDisk(n, new, NamedDisk(11, old), Restored))
    IN Story([n \in {11, 12, 21, 22} |-> IF n \in old THEN lost(n) ELSE successor(n)])

\* The same seeds lead to the cluster of the machines A, and to its successor on B.
Both(A, B, Origin(_)) ==
    LET data(n) == IF n \in A THEN NamedDisk(n, A) ELSE RestoredDisk(n, B, NamedDisk(Min(A), A), Origin)
        machine(n) == [WithName("production", n, A \cup B, data(n)) EXCEPT !.founders = {1}]
    IN [Story([n \in A \cup B |-> machine(n)]) EXCEPT !.delays = 1]

\* A script restores the same backup on each of two machines.
Everywhere ==
    LET data(n) == Untried(RestoredDisk(n, {n}, NamedDisk(31, {31}), Restored))
    IN Story([n \in {11, 12} |-> [WithName("production", n, {11, 12}, data(n)) EXCEPT !.founders = {1, 2}]])

\* The following nodes have no names, and equal Peers.
All == {11, 12, 13}
Beside(Disk(_)) == Story([n \in All |-> [Stopped(Numbered("production", n, PeersAt(All), Disk(n))) EXCEPT !.dynamic = TRUE]])

\* Node 1 was recovered, and the other two return.
Recovery(Old(_)) == Beside(LAMBDA n : IF n = 11 THEN RestoredDisk(n, {n}, Old(n), Recovered) ELSE Old(n))

\* Two nodes were restored, and the third keeps its disk.
Partial ==
    LET old == NumberedDisk(11, All)
        cluster(n) == [id |-> NoID, origin |-> Restored(old.cluster.id), nodes |-> {1, 2, 3}, directories |-> Digit(n) :> DirectoryAt(n, 1)]
        restored(n) == [EmptyDisk EXCEPT !.id = Digit(n), !.log.voters = {1, 2, 3}, !.cluster = cluster(n), !.follows = old.home]
    IN Beside(LAMBDA n : IF n = 11 THEN old ELSE restored(n))

MCStories ==
    [region |-> Region,
     restoredBeside |-> Both({11}, {22, 23}, Restored),
     recoveredBeside |-> Both({11, 12}, {23}, Recovered),
     everywhere |-> Everywhere,
     recovery |-> Recovery(LAMBDA n : NumberedDisk(n, All)),
     recoveryWithoutID |-> Recovery(LAMBDA n : WithoutID(NumberedDisk(n, All))),
     partial |-> Partial]
=============================================================================
