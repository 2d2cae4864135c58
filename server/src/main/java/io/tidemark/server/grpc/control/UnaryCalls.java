package io.tidemark.server.grpc.control;

import io.grpc.stub.StreamObserver;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.api.Responder;
import io.tidemark.server.grpc.CallerContext;
import io.tidemark.server.grpc.UnaryResponder;

/** Passes unary calls to operations of the request layer, with their caller and their meter. */
record UnaryCalls(RequestMeters meters) {
    @FunctionalInterface
    interface Operation<Q, A> {
        void call(Caller caller, Q request, Responder<A> responder) throws NotAuthorizedException;
    }

    <Q, A> void serve(String rpc, Operation<Q, A> operation, Q request, StreamObserver<A> observer) {
        UnaryResponder<A> responder = new UnaryResponder<>(observer, meters.of(rpc));
        try {
            operation.call(CallerContext.current(), request, responder);
        } catch (NotAuthorizedException e) {
            responder.deny(e);
        }
    }
}
