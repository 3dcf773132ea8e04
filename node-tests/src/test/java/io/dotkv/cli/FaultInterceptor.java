package io.dotkv.cli;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Lets each operation meet a {@link Fault}: alone, in a batch or in a pipeline. An operation that must not be applied
 * reaches the node as an empty message, which the node refuses. The failure then takes the place of the node's answer.
 */
record FaultInterceptor(Function<Message, Fault> faults) implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        FaultyCall<Q, R> faulty = new FaultyCall<>(call, faults);
        return new SimpleForwardingServerCallListener<>(next.startCall(faulty, headers)) {
            @Override
            public void onMessage(Q request) {
                Q passed = faulty.passed(request);
                if (!faulty.isSilent) {
                    super.onMessage(passed);
                }
            }

            @Override
            public void onHalfClose() {
                if (!faulty.isSilent) {
                    super.onHalfClose();
                }
            }
        };
    }

    private static final class FaultyCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private static final long WHOLE_CALL = -1;

        private final Function<Message, Fault> faults;

        /** By the id in a pipeline or the index in a batch. */
        private final Map<Long, Fault> met = new ConcurrentHashMap<>();

        private volatile boolean isSilent;

        FaultyCall(ServerCall<Q, R> call, Function<Message, Fault> faults) {
            super(call);
            this.faults = faults;
        }

        @SuppressWarnings("unchecked") // A builder builds its own type.
        Q passed(Q request) {
            Message.Builder passed = ((Message) request).toBuilder();
            if (request instanceof PipelineRequest piped) {
                FieldDescriptor field = field(passed, piped.getOperationCase().getNumber());
                passed.setField(field, meet(piped.getId(), passed.getField(field)));
            } else if (isBatch()) {
                FieldDescriptor field = field(passed, 1);
                for (int index = 0; index < passed.getRepeatedFieldCount(field); index++) {
                    passed.setRepeatedField(field, index, meet(index, passed.getRepeatedField(field, index)));
                }
            } else {
                return (Q) meet(WHOLE_CALL, request);
            }
            return (Q) passed.build();
        }

        private Message meet(long place, Object operation) {
            Fault fault = faults.apply((Message) operation);
            isSilent |= fault == Fault.SILENT;
            if (fault != Fault.NONE) {
                met.put(place, fault);
            }
            return fault.isApplied() ? (Message) operation : ((Message) operation).getDefaultInstanceForType();
        }

        @Override
        @SuppressWarnings("unchecked") // A builder builds its own type.
        public void sendMessage(R response) {
            Message.Builder told = ((Message) response).toBuilder();
            if (told instanceof PipelineResponse.Builder piped) {
                Fault fault = met.remove(piped.getId());
                if (fault != null) {
                    piped.setFailure(fault.failure());
                }
            } else if (isBatch()) {
                met.forEach((index, fault) -> {
                    Message.Builder result = told.getRepeatedFieldBuilder(field(told, 1), index.intValue());
                    result.setField(result.getDescriptorForType().findFieldByName("failure"), fault.failure());
                });
            }
            if (!met.containsKey(WHOLE_CALL)) {
                super.sendMessage((R) told.build());
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            Fault fault = met.get(WHOLE_CALL);
            if (fault == null) {
                super.close(status, trailers);
            } else if (!isSilent) {
                StatusException failure = fault.exception();
                super.close(failure.getStatus(), Objects.requireNonNull(failure.getTrailers()));
            }
        }

        private boolean isBatch() {
            return getMethodDescriptor().getFullMethodName().endsWith("Many");
        }

        private static FieldDescriptor field(Message.Builder message, int number) {
            return message.getDescriptorForType().findFieldByNumber(number);
        }
    }
}
