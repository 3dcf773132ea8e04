# DotKV in a container, from the distribution that `make sbom` makes. `make image` does both.
FROM eclipse-temurin:25-jre AS base
SHELL ["/bin/bash", "-euo", "pipefail", "-c"]

# The image gets Java, bash for the start script, a UTF-8 locale, and the shared libraries that these, RocksDB and Netty
# load. Vulnerability scanners find the versions of the packages in status.d.
RUN mkdir -p /image/{bin,etc,opt,var/lib/dotkv,var/lib/dpkg/status.d} \
 && mkdir -m 1777 /image/tmp \
 && cp -rL "$JAVA_HOME" /image/opt/java \
 && find /image/opt/java/bin -type f ! -name java -delete \
 && cp -rL --parents /bin/bash /etc/os-release /usr/lib/locale/C.utf8 \
      $(ldd /bin/bash | grep -o '/[^ ]*' | grep -v '/libc\.so') \
      /lib/*-linux-gnu/lib{c,m,dl,rt,pthread,resolv,gcc_s,stdc++,z}.so.? /image \
 && for package in bash libc6 libgcc-s1 libstdc++6 libtinfo6 zlib1g; do \
      dpkg-query --status $package >/image/var/lib/dpkg/status.d/$package; \
      install -D -m 644 {,/image}/usr/share/doc/$package/copyright; \
    done

# A fixed number, so that volumes keep their owner and Kubernetes can check that it is not root.
RUN echo 'dotkv:x:10001:10001::/var/lib/dotkv:/nonexistent' >/image/etc/passwd \
 && echo 'dotkv:x:10001:' >/image/etc/group \
 && echo 'hosts: files dns' >/image/etc/nsswitch.conf \
 && chown 10001:10001 /image/var/lib/dotkv

# The image has no env to find bash with.
COPY node-launcher/target/dotkv /opt/dotkv
RUN sed -i '1c#!/bin/bash' /opt/dotkv/bin/dotkv

# The class cache fits only the Java that made it. It is optional.
RUN /opt/dotkv/bin/dotkv --make-class-cache || true

FROM scratch
COPY --from=base /image /
COPY --from=base /opt/dotkv /opt/dotkv

# The root file system may be read-only: the data is in the volume, temporary files (native libraries) in /tmp.
ENV PATH=/opt/dotkv/bin:/bin \
    JAVA_HOME=/opt/java \
    DOTKV_LISTEN=0.0.0.0:3001 \
    DOTKV_DATA=/var/lib/dotkv
USER 10001:10001
VOLUME /var/lib/dotkv
EXPOSE 3001
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=5s --start-period=20s --retries=3 CMD ["dotkv", "health", "--endpoint", "localhost:3001"]
ENTRYPOINT ["dotkv"]
CMD ["node"]
