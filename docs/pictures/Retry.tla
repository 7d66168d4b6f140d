------------------------------- MODULE Retry -------------------------------
(* A client repeats its request until it gets a response. Weak fairness   *)
(* allows the network to lose every response, so Finishes is violated.    *)
CONSTANTS client, server
VARIABLES state, network

vars == <<state, network>>
Request == [type |-> "request", from |-> client, to |-> server]
Response == [type |-> "response", from |-> server, to |-> client]

Init == state = [n \in {client, server} |-> "idle"] /\ network = {}

Send ==
    /\ state[client] = "idle"
    /\ state' = [state EXCEPT ![client] = "waiting"]
    /\ network' = {Request}

Respond ==
    /\ Request \in network
    /\ state' = [state EXCEPT ![server] = "responded"]
    /\ network' = {Response}

Receive ==
    /\ Response \in network
    /\ state' = [state EXCEPT ![client] = "done"]
    /\ network' = {}

Lose == Response \in network /\ network' = {} /\ UNCHANGED state

Timeout ==
    /\ state[client] = "waiting" /\ network = {}
    /\ state' = [state EXCEPT ![client] = "idle"]
    /\ UNCHANGED network

Next == Send \/ Respond \/ Receive \/ Lose \/ Timeout
Spec == Init /\ [][Next]_vars /\ WF_vars(Next) /\ WF_vars(Receive)
Finishes == <>(state[client] = "done")
=============================================================================
