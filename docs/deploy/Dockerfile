# Untested: this image has not been built.
# From the repository's root: docker build -f docs/deploy/Dockerfile -t attestry .
FROM rust:1.95-bookworm AS build
WORKDIR /source
COPY . .
RUN .ci/install --profile production --prefix /installed

FROM debian:bookworm-slim
# tesseract reads text in images, and curl runs the health check.
RUN apt-get update \
    && apt-get install -y --no-install-recommends ca-certificates curl tesseract-ocr tesseract-ocr-eng \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 10001 --user-group --no-create-home --shell /usr/sbin/nologin attestry \
    && install -d -o attestry -g attestry -m 0700 /var/lib/attestry /mnt/attestry-guard
COPY --from=build /installed /usr/local
# For deployments whose settings name the browser module's folder.
RUN mkdir -p /usr/local/share/attestry && ln -s ../../lib/attestry/current/browser /usr/local/share/attestry/browser
USER 10001:10001
ENV ATTESTRY_DATA=/var/lib/attestry/data \
    ATTESTRY_GUARD=/mnt/attestry-guard/guard \
    ATTESTRY_LISTEN=0.0.0.0:8080
VOLUME ["/var/lib/attestry", "/mnt/attestry-guard"]
EXPOSE 8080
# Plain HTTP: replace this check if the service terminates TLS itself.
HEALTHCHECK --start-period=60s CMD ["curl", "--fail", "--silent", "http://127.0.0.1:8080/health/ready"]
ENTRYPOINT ["attestry"]
CMD ["serve"]
