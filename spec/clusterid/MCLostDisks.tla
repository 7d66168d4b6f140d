---------------------------- MODULE MCLostDisks -----------------------------
\* Nodes start on empty disks, at their first deployment or beside their cluster.
EXTENDS ClusterID

All == {11, 12, 13}

Empty(n) == Numbered("production", n, PeersAt(All), EmptyDisk)
Member(n) == Numbered("production", n, PeersAt(All), NumberedDisk(n, All))

\* An operator runs an init, and disks are lost before, during or after it.
Created ==
    [Story([n \in All |-> Empty(n)]) EXCEPT !.init = 11, !.faults = {<<"lose", 11>>, <<"lose", 12>>}, !.delays = 1]

\* The same for two named founders.
CreatedWithNames ==
    LET machine(n) == [WithName("production", n, {11, 12}, EmptyDisk) EXCEPT !.founders = {1, 2}]
    IN [Created EXCEPT !.machines = [n \in {11, 12} |-> machine(n)]]

\* Node 1 has the only copy, and exits for good. The other two need no command.
Unmounted(creates) ==
    LET machine(n) == [Stopped(IF n = 11 THEN Member(n) ELSE Empty(n)) EXCEPT !.creates = creates]
    IN [Story([n \in All |-> machine(n)]) EXCEPT !.faults = {<<"vanish", 11>>}]

\* Node 1 has run alone. Its Peers now list two new nodes, and an operator runs an init.
Extended(creates) ==
    LET machine(n) == IF n = 11 THEN [Member(n) EXCEPT !.disk = NumberedDisk(n, {n})] ELSE Empty(n)
    IN [Story([n \in All |-> [machine(n) EXCEPT !.dynamic = TRUE, !.creates = creates]]) EXCEPT !.init = 12, !.delays = 1]

MCStories ==
    [created |-> Created,
     createdWithNames |-> CreatedWithNames,
     unmounted |-> Unmounted("by itself"),
     unmountedAtOnce |-> Unmounted("at once"),
     extended |-> Extended("by command"),
     extendedAtOnce |-> Extended("at once")]
=============================================================================
