# An image with one server:
#   mvn -DskipTests package && docker build -t quorate .
#   docker run -p 2379:2379 -v quorate:/var/lib/quorate quorate
# An image that replaces etcd's in kubeadm (docs/kubernetes.md):
#   docker build --target etcd -t REGISTRY/etcd:3.6.5-quorate .

FROM eclipse-temurin:25-jdk AS build
ADD dist/target/quorate-*.tar.gz /opt/
RUN mv /opt/quorate-* /opt/quorate
# The modules of the JDK that the server and the tools use, and jcmd to examine a running server.
RUN jlink --output /opt/jre --generate-cds-archive --add-modules \
    java.instrument,java.logging,java.management,java.naming,java.security.jgss,java.security.sasl,java.xml,jdk.jcmd,jdk.jfr,jdk.management,jdk.naming.dns,jdk.security.auth,jdk.security.jgss,jdk.unsupported
# Only the runtime that has created the AOT cache can use it.
RUN JAVA_HOME=/opt/jre /opt/quorate/bin/quorate aot-cache

FROM debian:stable-slim AS files
LABEL org.opencontainers.image.title="Quorate" \
      org.opencontainers.image.description="Distributed key-value server with etcd's API" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY --from=build /opt/jre /opt/jre
COPY --from=build /opt/quorate /opt/quorate
RUN ln -s /opt/quorate/bin/quorate /opt/jre/bin/jcmd /usr/local/bin/
ENV JAVA_HOME=/opt/jre

# kubeadm runs the command etcd as root, and sets everything with flags.
FROM files AS etcd
RUN for name in etcd etcdctl etcdutl; do ln -s /opt/quorate/bin/quorate /usr/local/bin/$name; done
CMD ["etcd"]

FROM files
RUN useradd --uid 10001 --home-dir /var/lib/quorate --no-create-home --shell /usr/sbin/nologin quorate && \
    install --directory --owner=quorate --group=quorate --mode=700 /var/lib/quorate

# The heap may take half of the container's memory. QUORATE_MEMORY with the container's limit gives it more.
ENV QUORATE_JAVA_OPTS=-XX:MaxRAMPercentage=50 \
    ETCD_DATA_DIR=/var/lib/quorate/data \
    ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379 \
    ETCD_ADVERTISE_CLIENT_URLS=http://localhost:2379 \
    ETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380 \
    ETCD_LISTEN_METRICS_URLS=http://0.0.0.0:2381
VOLUME /var/lib/quorate
EXPOSE 2379 2380 2381
USER 10001:10001

# Healthy means ready for clients. Starts no JVM.
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD bash -c \
    'exec 3<>/dev/tcp/127.0.0.1/2381 && printf "GET /readyz HTTP/1.0\r\n\r\n" >&3 && read -r _ status _ <&3 && test "$status" = 200'

ENTRYPOINT ["quorate"]
CMD ["server"]
