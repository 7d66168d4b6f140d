------------------------------ MODULE MCSplit -------------------------------
\* Two clusters of named nodes have the same seeds, and the seeds lead to both.
EXTENDS ClusterID

Behind(disks) == [n \in DOMAIN disks |-> [WithName("production", n, DOMAIN disks, disks[n]) EXCEPT !.founders = {1}]]

Clusters(A, B, DiskA(_), DiskB(_)) ==
    [Story(Behind([n \in A \cup B |-> IF n \in A THEN DiskA(n) ELSE DiskB(n)])) EXCEPT !.clocks = AnyClock]

Founding(A, B) == Clusters(A, B, LAMBDA n : NamedDisk(n, A, 2), LAMBDA n : NamedDisk(n, B, 3))

Twins(A, B) == Clusters(A, B, LAMBDA n : RestoredDisk(n, A, 2, Restored), LAMBDA n : RestoredDisk(n, B, 3, Restored))

\* The younger cluster was recovered from a disk of the older one.
Recovery(A, B) == Clusters(A, B, LAMBDA n : NamedDisk(n, A, 2), LAMBDA n : RestoredDisk(n, B, 3, Recovered))

\* The younger cluster was restored, and has grown.
Successor(A, B) == Clusters(A, B, LAMBDA n : NamedDisk(n, A, 2), LAMBDA n : RestoredDisk(n, B, 3, Restored))

MCStories ==
    [lone |-> [Founding({11}, {22}) EXCEPT !.delays = 2, !.faults = {<<"crash", 11>>}],
     pair |-> [Founding({11, 12}, {23}) EXCEPT !.delays = 1],
     recovery |-> Recovery({11, 12}, {23}),
     successor |-> Successor({11}, {22, 23}),
     twins |-> Twins({11}, {22, 23}),
     large |-> [Twins({11, 12, 13}, {24, 25, 26}) EXCEPT !.calm = TRUE]]
=============================================================================
