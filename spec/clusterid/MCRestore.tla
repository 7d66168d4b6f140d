----------------------------- MODULE MCRestore ------------------------------
\* Nodes start from a backup or a recovery, beside the cluster that was taken for lost.
EXTENDS ClusterID

\* A region was lost. Its backup was restored elsewhere, and DNS has been switched.
\* Then the old machines boot.
Region ==
    LET old == {11, 12, 13}
        new == {21, 22, 23}
        lost(n) == [Stopped(WithName("production", n, new, NamedDisk(n, old, 2)))
                       EXCEPT !.peers = StoredBy(NamedDisk(n, old, 2))]
        successor(n) == WithName("production", n, new, RestoredDisk(n, new, 3, Restored))
    IN [Story([n \in {11, 12, 21, 22} |-> IF n \in old THEN lost(n) ELSE successor(n)]) EXCEPT !.clocks = AnyClock]

\* A script restores the same backup on each of two machines.
Everywhere ==
    LET machine(n) == [WithName("production", n, {11, 12}, Untried(RestoredDisk(n, {n}, n - 9, Restored)))
                          EXCEPT !.founders = {1, 2}]
    IN Story([n \in {11, 12} |-> machine(n)])

\* The following nodes have no names, and equal Peers.
All == {11, 12, 13}
Beside(changed, Disk(_)) ==
    LET machine(n) ==
            Numbered("production", n, PeersAt(All), IF n \in changed THEN Disk(n) ELSE NumberedDisk(n, All, 2))
    IN [Story([n \in All |-> [Stopped(machine(n)) EXCEPT !.dynamic = TRUE]]) EXCEPT !.clocks = AnyClock]

\* Node 1 was recovered, and the other two return.
Recovery == Beside({11}, LAMBDA n : RestoredDisk(n, {n}, 3, Recovered))

\* Two nodes were restored, and the third keeps its disk.
Partial ==
    Beside({12, 13}, LAMBDA n : [EmptyDisk EXCEPT !.id = Digit(n), !.log.voters = {1, 2, 3},
        !.cluster = [origin |-> Restored, nodes |-> {1, 2, 3}, directories |-> Digit(n) :> DirectoryAt(n, 1)]])

MCStories == [region |-> Region, everywhere |-> Everywhere, recovery |-> Recovery, partial |-> Partial]
=============================================================================
