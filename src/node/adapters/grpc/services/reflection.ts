/** Adds server reflection for logmr's services and the health service, so that clients do not need the proto files. */

import { BinaryReader } from "@bufbuild/protobuf/wire";
import type {
  MethodDefinition,
  Server,
  ServerDuplexStream,
  ServiceDefinition,
  UntypedServiceImplementation,
} from "@grpc/grpc-js";
import { ReflectionService } from "@grpc/reflection";
import { service as healthService } from "grpc-health-check";
import { assert } from "../../../../base/assert.js";
import { lazy } from "../../../../base/lazy.js";
import { descriptorSetBase64 } from "../../../../generated/descriptor-set.js";

const METHOD = "ServerReflectionInfo";
const PATHS = ["v1", "v1alpha"].map((version) => `/grpc.reflection.${version}.ServerReflection/${METHOD}`);

type Call = ServerDuplexStream<unknown, unknown>;

interface Method extends MethodDefinition<unknown, unknown> {
  readonly handle: (call: Call) => void;
}

const methods = lazy(loadMethods);

/** The descriptors are loaded by the first request, because that takes a sixth of a node's startup time. */
export function addReflection(server: Server): void {
  for (const path of PATHS) {
    const definition: MethodDefinition<unknown, unknown> = {
      path,
      requestStream: true,
      responseStream: true,
      requestSerialize: (request) => methodAt(path).requestSerialize(request),
      requestDeserialize: (bytes) => methodAt(path).requestDeserialize(bytes),
      responseSerialize: (response) => methodAt(path).responseSerialize(response),
      responseDeserialize: (bytes) => methodAt(path).responseDeserialize(bytes),
    };
    server.addService({ [METHOD]: definition }, { [METHOD]: (call: Call) => methodAt(path).handle(call) });
  }
}

function methodAt(path: string): Method {
  const method = methods().find((candidate) => candidate.path === path);
  assert(method !== undefined, `@grpc/reflection has no method ${path}`);
  return method;
}

function loadMethods(): readonly Method[] {
  const loaded: Method[] = [];
  const addService = (service: ServiceDefinition, implementation: UntypedServiceImplementation): void => {
    loaded.push({ ...service[METHOD], handle: implementation[METHOD] } as Method);
  };
  const own = filesOf(Buffer.from(descriptorSetBase64, "base64"));
  const health = Object.values(healthService).flatMap(({ requestType }) => requestType.fileDescriptorProtos);
  const fileDescriptorProtos = [...own, ...health];
  // ReflectionService reads only `fileDescriptorProtos`.
  const definition = { logmr: { format: "Protocol Buffer 3 DescriptorProto", type: {}, fileDescriptorProtos } };
  new ReflectionService(definition as ConstructorParameters<typeof ReflectionService>[0]).addToServer({ addService });
  return loaded;
}

/** Extracts the encoded FileDescriptorProtos (field 1) from a FileDescriptorSet. */
function filesOf(descriptorSet: Uint8Array): Buffer[] {
  const reader = new BinaryReader(descriptorSet);
  const files: Buffer[] = [];
  while (reader.pos < reader.len) {
    const [field, wireType] = reader.tag();
    if (field === 1) files.push(Buffer.from(reader.bytes()));
    else reader.skip(wireType);
  }
  return files;
}
