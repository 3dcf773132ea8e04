package io.dotkv.server;

import io.dotkv.kernel.NodeIdentity;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import java.util.List;
import java.util.function.Supplier;

/**
 * A gRPC service of a layer.
 *
 * @param self whom the layer works for, as far as it knows at present; calls for another node are refused
 * @param own the interceptors of this service alone, the outermost first
 */
public record LayerService(BindableService service, Supplier<NodeIdentity> self, List<ServerInterceptor> own) {
    public static LayerService of(BindableService service, Supplier<NodeIdentity> self, ServerInterceptor... own) {
        return new LayerService(service, self, List.of(own));
    }

    String name() {
        return service.bindService().getServiceDescriptor().getName();
    }
}
