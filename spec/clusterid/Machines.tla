------------------------------ MODULE Machines ------------------------------
(***************************************************************************)
(* The vocabulary in which a model describes its machines and their disks. *)
(*                                                                         *)
(* A machine has a number of two digits, which is also its usual address.  *)
(* The second digit is its name, or its node ID if it has no name. Machine *)
(* 12 has the data directories 120, 121 and so on. A named node that       *)
(* starts on an empty disk takes that number as its node ID.               *)
(***************************************************************************)
EXTENDS Rules

Digit(n) == n % 10
DirectoryAt(n, serial) == 10 * n + serial

\* The clusters of a story were founded at the times 2 to 8.
Now == 9

\* With a wrong clock, a survey takes the other clusters for older or for younger.
Older == 1
Younger == 10
AnyClock == {Older, Younger}

NoLog == [index |-> 0, voters |-> {}]

\* home and data are history: the cluster to which the disk really belongs, or 0,
\* and the acknowledged writes that it holds. The rules never see them.
\* outside describes a group that acknowledges writes without the log: "none",
\* "deliverable", "delivered", or "unknown" if its service cannot hand it over.
EmptyDisk ==
    [id |-> 0, cluster |-> NoCluster, log |-> NoLog, founded |-> Now, created |-> Now,
     met |-> NoCluster, untried |-> FALSE, removed |-> FALSE, outdated |-> FALSE,
     copyOf |-> 0, rejectedBy |-> {}, yieldedTo |-> {}, home |-> 0, data |-> {},
     moved |-> FALSE, wiped |-> FALSE, outside |-> "none"]

\* The write that such a group acknowledges.
OutsideWrite == 2

\* The first disk of machine n, in a cluster that the machines S have founded at
\* some time. ID(m) is the node ID of a machine.
DiskOf(n, S, time, ID(_)) ==
    LET ids == {ID(m) : m \in S}
        directory(id) == DirectoryAt(CHOOSE m \in S : ID(m) = id, 0)
    IN [EmptyDisk EXCEPT
          !.id = ID(n),
          !.cluster = [origin |-> Founded, nodes |-> ids, directories |-> [id \in ids |-> directory(id)]],
          !.log = [index |-> 1, voters |-> ids],
          !.founded = time,
          !.created = time,
          !.home = DirectoryAt(Min(S), 0),
          !.data = {DirectoryAt(Min(S), 0)}]

NumberedDisk(n, S, time) == DiskOf(n, S, time, Digit)
NamedDisk(n, S, time) == DiskOf(n, S, time, LAMBDA m : DirectoryAt(m, 0))

\* The same, if the first machine has started alone, and the others have joined it.
Grown(disk) == [disk EXCEPT !.cluster.nodes = {Min(@)}, !.log.index = Cardinality(disk.log.voters)]

\* A restore and a recovery start a cluster of node 1 alone.
RestoredDisk(n, S, time, origin) ==
    LET id(m) == IF m = Min(S) THEN 1 ELSE DirectoryAt(m, 0)
        disk == Grown(DiskOf(n, S, time, id))
    IN [disk EXCEPT !.cluster.origin = origin, !.home = @ + 5, !.data = {disk.home + 5}]

\* The same disk before its first start.
Untried(disk) == [disk EXCEPT !.untried = TRUE, !.log.index = 0, !.home = 0, !.data = {}]

\* owner is history: the deployment for which the machine was configured. peers
\* maps node IDs to addresses. They are configured without a name, and else stored.
\* dns has the addresses for which the seeds stand, and lookups the wrong answers.
Numbered(owner, n, peers, disk) ==
    [owner |-> owner, address |-> n, named |-> FALSE, dynamic |-> FALSE, peers |-> peers,
     seeds |-> {}, dns |-> {}, lookups |-> {}, founders |-> {}, disk |-> disk,
     running |-> disk.home # 0, genuine |-> TRUE]

WithName(owner, n, dns, disk) ==
    [Numbered(owner, n, <<>>, disk) EXCEPT
       !.named = TRUE, !.dynamic = TRUE, !.seeds = {owner}, !.dns = dns, !.founders = {1, 2, 3}]

\* The Peers of the machines S at their usual addresses.
PeersAt(S) == [id \in {Digit(n) : n \in S} |-> CHOOSE n \in S : Digit(n) = id]

\* The addresses that a disk has stored, if all its nodes ran at their usual ones.
StoredBy(disk) == [id \in DOMAIN disk.cluster.directories |-> disk.cluster.directories[id] \div 10]

Stopped(machine) == [machine EXCEPT !.running = FALSE]

\* A story has machines, and faults such as <<"crash", 12>>, each of which happens
\* at most once. delays is how many old reports may be in flight at a time, and
\* clocks has the errors of clocks. If it is calm from the start, every survey is complete.
Story(machines) == [machines |-> machines, faults |-> {}, delays |-> 0, clocks |-> {}, calm |-> FALSE]

\* AnyFaults(k) lets the environment choose k faults: any kind, at any node and time.
AnyFaults(k) == {<<"any", i>> : i \in 1 .. k}
=============================================================================
