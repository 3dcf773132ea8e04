# DotKV in a container, from the archive of `make dist`. `make image` puts that archive into the context. In a context
# without one, such as the checkout, it is built here.
FROM eclipse-temurin:25-jdk-noble AS base
SHELL ["/bin/bash", "-euo", "pipefail", "-c"]

# The image gets bash for the start script, a UTF-8 locale, and the shared libraries that bash, Java, RocksDB and Netty
# load. Vulnerability scanners find the versions of the packages in status.d.
RUN mkdir -p /image/{bin,etc,opt/dotkv,var/lib/dotkv,var/lib/dpkg/status.d} \
 && mkdir -m 1777 /image/tmp \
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

# Of the archive it keeps what runs. It has no env to find bash with. The Maven of the system is too old for the
# build, and only fetches a newer one.
COPY . /source
RUN cd /source \
 && if ! compgen -G 'dotkv-*.tar.gz'; then \
      apt-get update -qq \
      && apt-get install -y -qq --no-install-recommends git make maven >/dev/null \
      && (cd /tmp && mvn -B -q dependency:copy -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin -DoutputDirectory=.) \
      && tar -x -z -f /tmp/apache-maven-*.tar.gz --strip-components 1 -C /usr/local \
      && make dist \
      && cd target/dist; \
    fi \
 && tar -x -z -f dotkv-*.tar.gz --strip-components 1 -C /image/opt/dotkv \
 && cd /image/opt/dotkv \
 && rm -r share jre/bin/{jcmd,jfr} \
 && sed -i '1c#!/bin/bash' bin/dotkv

FROM scratch
COPY --from=base /image /

# The root file system may be read-only: the data is in the volume, temporary files (native libraries) in /tmp.
ENV PATH=/opt/dotkv/bin:/bin \
    DOTKV_LISTEN=0.0.0.0:3001 \
    DOTKV_DATA=/var/lib/dotkv
USER 10001:10001
VOLUME /var/lib/dotkv
EXPOSE 3001
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=5s --start-period=20s --retries=3 CMD ["dotkv", "health", "--endpoint", "localhost:3001"]
# The archive may come from a machine with a newer glibc.
RUN ["dotkv", "version"]
ENTRYPOINT ["dotkv"]
CMD ["node"]
