/** The lists by which the kernel tells the frames of runtimes and libraries from those of the application. */

const listOf = (words: string): readonly string[] => words.trim().split(/\s+/);

/** The starts of qualified methods on the JVM and in .NET. */
const LIBRARY_METHODS = listOf(`
  java. javax. jakarta. jdk. sun. com.sun. kotlin. kotlinx. scala. groovy. clojure. android. akka. reactor. rx. feign. okhttp3. okio.
  retrofit2. oracle. redis. play. zio. cats. ch.qos. net.sf. net.bytebuddy. software.amazon.
  org.springframework. org.apache. org.hibernate. org.eclipse. org.glassfish. org.jboss. org.postgresql. org.mariadb. org.h2.
  org.sqlite. org.mongodb. org.bson. org.mybatis. org.jooq. org.junit. org.slf4j. org.codehaus. org.elasticsearch. org.redisson.
  org.quartz. org.aspectj. org.flywaydb. org.thymeleaf. org.json. org.yaml. org.xnio. org.gradle.
  com.mysql. com.zaxxer. com.fasterxml. com.google. com.amazonaws. com.mongodb. com.microsoft. com.azure. com.rabbitmq. com.netflix.
  com.datastax. com.squareup. io.netty. io.grpc. io.undertow. io.vertx. io.quarkus. io.micronaut. io.micrometer. io.lettuce.
  io.opentelemetry. io.reactivex. io.ktor. io.r2dbc. io.smallrye. io.github.resilience4j.
  System. Microsoft. Npgsql. MySql. MySqlConnector. Newtonsoft. StackExchange. Dapper. Polly. Serilog. NLog. MediatR. AutoMapper.
  Grpc. Azure. Amazon. MongoDB. RabbitMQ. Confluent. MassTransit. Swashbuckle. Castle. Autofac. Interop.`);

/** The starts of functions in Go's standard library. */
const GO_PACKAGES = listOf(`
  runtime. runtime/ internal/ net. net/ os. os/ io. io/ sync. sync/ reflect. testing. syscall. time. context. log. log/ fmt. bufio.
  bytes. strings. strconv. sort. slices. maps. regexp. math/ encoding/ database/ crypto/ compress/ container/ text/ html/`);

/** Parts of the paths of installed packages and of runtimes. */
const LIBRARY_PATHS = listOf(String.raw`
  site-packages dist-packages /lib/python /lib64/python \Lib\ node_modules node: /pkg/mod/ /vendor/ \vendor\ @v /gems/ /lib/ruby/
  <internal: /usr/share/php/`);

/** In the order of the constants in `kernels/assembly/traces/library-code.ts`. */
export const LIBRARY_LISTS = [LIBRARY_METHODS, GO_PACKAGES, LIBRARY_PATHS] as const;
