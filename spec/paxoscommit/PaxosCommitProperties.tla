------------------------ MODULE PaxosCommitProperties ------------------------
(***************************************************************************)
(* What holds of PaxosCommit: invariants, that it refines AtomicCommit for *)
(* the transaction of each client, and that it does not block.  Messages   *)
(* stay for ever, so they are the history of each instance of Paxos.       *)
(***************************************************************************)
EXTENDS PaxosCommit

Sent(type, t) == {m \in messages : m.type = type /\ m.txn = t}
Begun == {k \in Clients : client[k].txn # NoTxn}
Voters(k) == Scope[k] \cup {Coordinator}
Voted(t) == {m.from : m \in Sent("vote", t)}
Applied(p, t) == {o \in {"commit", "abort"} : <<p, t, o>> \in applied}

\* The values that are chosen in the instance of p: a majority has reported to have accepted them in one ballot.
Chosen(t, p) ==
    LET accepted == {m \in Sent("report", t) : m.body.accepted # Zero \/ p \in m.body.yes}
        Value(m) == IF p \in m.body.yes THEN "yes" ELSE "no"
        Backers(m) == {o.from : o \in {x \in accepted : x.body.accepted = m.body.accepted /\ Value(x) = Value(m)}}
    IN {Value(m) : m \in {x \in accepted : IsQuorum(Backers(x))}}

AllChoseYes(k) == \A p \in Voters(k) : "yes" \in Chosen(client[k].txn, p)

-----------------------------------------------------------------------------
\* No transaction is committed in one place and aborted in another, whoever asks.
Atomicity == \A k \in Begun :
    ~({"commit", "abort"} \subseteq client[k].told \cup UNION {Applied(p, client[k].txn) : p \in Nodes})

\* Each instance chooses one value at most, and yes only if its voter has proposed that.
InstancesAgree == \A k \in Begun : \A p \in Voters(k) :
    LET chosen == Chosen(client[k].txn, p) IN
    "yes" \in chosen => chosen = {"yes"} /\ p \in Voted(client[k].txn)

\* Storage has all that an acceptor has reported, or something later, or a horizon that covers it.
ReportsAreDurable == \A m \in messages :
    m.type = "report" /\ ~Gone(disk[m.from], m.txn) =>
        LET r == ReportOf(disk[m.from], m.txn) IN
        /\ ~Less(r.promised, m.body.promised)
        /\ Less(m.body.accepted, r.accepted) \/ (m.body.accepted = r.accepted /\ m.body.yes \subseteq r.yes)

\* No horizon covers a commit of which a participant is in doubt.
ForgottenMeansDone == \A m \in messages : \A k \in Begun :
    m.type = "horizon" /\ Covers(m.body, client[k].txn) /\ AllChoseYes(k) =>
        \A p \in Scope[k] : State(disk[p], client[k].txn) # "prepared"

\* No two transactions have one name.
NamesAreUnique == \A j, k \in Begun : j # k => client[j].txn # client[k].txn

-----------------------------------------------------------------------------
(***************************************************************************)
(* Refinement.  For the transaction of client k, p has promised once it    *)
(* has voted.  The decision is to commit once all instances have chosen    *)
(* yes, whether anybody knows it or not.  It is to abort once anybody was  *)
(* told so.                                                                *)
(***************************************************************************)
TheClient == 0

One(outcomes) ==
    IF outcomes = {} THEN "none" ELSE IF Cardinality(outcomes) = 1 THEN CHOOSE o \in outcomes : TRUE ELSE "both"

ToldOf(k) == [x \in Scope[k] \cup {TheClient} |->
    One(IF x = TheClient THEN client[k].told \ {"unknown"} ELSE Applied(x, client[k].txn))]

DecisionOf(k) ==
    IF AllChoseYes(k) THEN "commit"
    ELSE IF \E x \in DOMAIN ToldOf(k) : ToldOf(k)[x] = "abort" THEN "abort"
    ELSE "none"

AC(k) == INSTANCE AtomicCommit WITH
    Participants <- Scope[k], Client <- TheClient,
    promised <- Voted(client[k].txn) \cap Scope[k], decision <- DecisionOf(k), told <- ToldOf(k)

\* The conjunction of AC(k)!Spec over all clients k.  The mapping reads three variables, and many steps change none.
RefinesAtomicCommit ==
    /\ \A k \in Clients : AC(k)!Init
    /\ [][\A k \in Clients : UNCHANGED AC(k)!vars \/ AC(k)!Next]_<<messages, client, applied>>

-----------------------------------------------------------------------------
(***************************************************************************)
(* Liveness.  Clients need do nothing.  Disks, timers and recovery are     *)
(* fair, and so is each node's handling of what was sent to it; but mortal *)
(* nodes never recover, and nothing crosses a cut.                         *)
(***************************************************************************)
Handled(m) ==
    \/ AckArrives(m) \/ PrepareArrives(m) \/ DecisionArrives(m) \/ VoteArrives(m) \/ ClaimArrives(m)
    \/ ProposalArrives(m) \/ ReportArrives(m) \/ InquiryArrives(m) \/ HorizonArrives(m) \/ GoneArrives(m)

Fairness == \A n \in Nodes :
    /\ WF_vars(Persist(n))
    /\ WF_vars(Recover(n))
    /\ WF_vars(Inquire(n))
    /\ WF_vars(\E m \in messages : m.to = n /\ Handled(m))
    /\ WF_vars(\E t \in Txns : Abandon(n, t) \/ TakeOver(n, t) \/ RepeatBallot(n, t) \/ ResendDecision(t))

FairSpec == Spec /\ Fairness

\* In the end no node that runs is in doubt.
NobodyStaysInDoubt == <>[](\A n \in Nodes : node[n].up => \A t \in Txns : State(node[n], t) # "prepared")

\* In the end coordinator and acceptors keep no transaction, in memory or in storage.  This needs all nodes.
AllIsForgotten == <>[](\A n \in Nodes :
    node[n].up /\ node[n].txns = Empty /\ node[n].reports = Empty /\ disk[n].open = Empty /\ disk[n].reports = Empty)
=============================================================================
