// node driver.js write REGISTRY FILE: registers the schemas, and writes each case with its bytes to FILE.
// node driver.js read REGISTRY FILE: fails unless the bytes that FILE now has give the source values.
const assert = require('node:assert/strict');
const {execFileSync} = require('node:child_process');
const fs = require('node:fs');
const confluent = require('@confluentinc/schemaregistry');
const protobuf = require('@bufbuild/protobuf');
const wkt = require('@bufbuild/protobuf/wkt');

const [mode, url, file] = process.argv.slice(2);
const client = new confluent.SchemaRegistryClient({baseURLs: [url], createAxiosDefaults: {proxy: false}});
const cases = Object.entries(require('./cases.js')).flatMap(([type, list]) => list.map(each => ({type, version: 1, ...each})));
const compiled = execFileSync(process.env.TIDEMARK_BUF, ['build', __dirname, '--exclude-source-info', '--as-file-descriptor-set', '-o', '-']);
const prefixes = {AVRO: 'Avro', JSON: 'Json', PROTOBUF: 'Protobuf'};

function open(each, role, options) {
  return new confluent[prefixes[each.type] + role](client, confluent.SerdeType.VALUE, options);
}

function protobufTypes(version) {
  const set = protobuf.fromBinary(wkt.FileDescriptorSetSchema, compiled);
  if (version === 2) {
    set.file.at(-1).messageType[0].field.push(protobuf.fromJson(
      wkt.FieldDescriptorProtoSchema, {name: 'rank', jsonName: 'rank', number: 3, type: 'TYPE_INT32', label: 'LABEL_OPTIONAL'}));
  }
  return protobuf.createFileRegistry(set);
}

async function write(each) {
  if (each.type === 'PROTOBUF') {
    const registry = protobufTypes(each.version);
    const message = protobuf.fromJson(registry.getMessage(each.message), each.json, {registry});
    return open(each, 'Serializer', {autoRegisterSchemas: true, registry}).serialize(each.subject, message);
  }
  const schema = {schemaType: each.type, schema: JSON.stringify(each.schema), references: each.references};
  const useSchemaId = await client.register(`${each.subject}-value`, schema, false);
  return open(each, 'Serializer', {useSchemaId, validate: true}).serialize(each.subject, each.source ?? each.json);
}

async function check(each, bytes) {
  const value = await open(each, 'Deserializer', {validate: true}).deserialize(each.subject, bytes);
  if (each.type === 'PROTOBUF') {
    const registry = protobufTypes(each.version);
    const options = {registry, useProtoFieldName: true, alwaysEmitImplicit: true};
    assert.equal(value.$typeName, each.message);
    assert.deepEqual(protobuf.toJson(registry.getMessage(each.message), value, options), each.json);
  } else {
    assert.equal(JSON.stringify(value), JSON.stringify(each.source ?? each.json));
  }
}

async function main() {
  if (mode === 'write') {
    for (const each of cases) {
      each.hex = (await write(each)).toString('hex');
    }
    fs.writeFileSync(file, JSON.stringify(cases));
  } else {
    const lines = fs.readFileSync(file, 'utf8').trim().split('\n');
    for (const [index, each] of cases.entries()) {
      await check(each, Buffer.from(lines[index], 'hex'));
    }
  }
}

main().then(() => process.exit(0));
