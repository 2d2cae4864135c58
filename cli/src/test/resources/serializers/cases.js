// Each schema with its values. `json` is what Tidemark shows; `source` is the serializer's value, where that differs.
const record = (name, fields) => ({type: 'record', name, fields: Object.entries(fields).map(([name, type]) => ({name, type}))});
const logical = (type, logicalType, more) => ({type, logicalType, ...more});
const reference = (name, subject) => [{name, subject, version: 1}];

const customer = record('shop.Customer', {name: 'string', address: 'common.Address'});
const laterCustomer = {...customer, fields: [...customer.fields, {name: 'points', type: 'long', default: 0}]};
const zoe = {name: 'Zoë 🌊', address: {city: 'Köln'}};
const uuid = '123e4567-e89b-12d3-a456-426614174000';
const category = {name: 'tools', children: [{name: '', children: []}]};
const line = {sku: 'a-1', unit_price: {cents: '-9223372036854775808', rates: [-1, 19]}};

exports.AVRO = [
  {subject: 'address', schema: record('common.Address', {city: 'string'}), json: zoe.address},
  {subject: 'customer', schema: customer, references: reference('common.Address', 'address-value'), json: zoe},
  {subject: 'customer', version: 2, schema: laterCustomer, references: reference('common.Address', 'address-value'),
    json: {...zoe, points: 4503599627370495}},
  {subject: 'tree', schema: record('Tree', {size: 'double', next: ['null', 'Tree'], named: {type: 'map', values: 'Tree'}}),
    json: {size: 0.1, next: {size: -2, next: null, named: {}}, named: {a: {size: 1e300, next: null, named: {}}}}},
  {subject: 'unions',
    schema: record('Unions', {
      plain: {type: 'array', items: ['null', 'int', 'boolean', {type: 'enum', name: 'Status', symbols: ['NEW', 'PAID']}]},
      wrapped: {type: 'array', items: ['int', 'long', record('pay.Card', {id: 'int'}), record('pay.Cash', {id: 'int'})]},
    }),
    json: {plain: [null, -7, true, 'PAID'], wrapped: [{long: 1}, {int: 1}, {'pay.Cash': {id: 2}}, {'pay.Card': {id: 2}}]}},
  {subject: 'logical',
    schema: record('Logical', {
      price: ['null', logical('bytes', 'decimal', {precision: 9, scale: 2})],
      day: logical('int', 'date'),
      time: logical('int', 'time-millis'),
      at: logical('long', 'timestamp-micros'),
      id: logical('string', 'uuid'),
    }),
    source: {price: Buffer.from([0xfb, 0x2e]), day: Date.UTC(2024, 1, 29) / 864e5, time: 3723004,
      at: Date.UTC(2026, 0, 2, 3, 4, 5) * 1000 + 6, id: uuid},
    json: {price: -12.34, day: '2024-02-29', time: '01:02:03.004', at: '2026-01-02T03:04:05.000006Z', id: uuid}},
  {subject: 'string', schema: 'string', json: 'key'},
  {subject: 'decimal', schema: logical('bytes', 'decimal', {precision: 9, scale: 2}), source: Buffer.from([2, 49]), json: 5.61},
  {subject: 'bytes', schema: 'bytes', source: Buffer.from([2, 97, 255]), json: '\u0002aÿ'},
];

const person = {type: 'object', required: ['name'],
  properties: {name: {type: 'string'}, address: {$ref: 'place.json'}, parent: {oneOf: [{type: 'null'}, {$ref: '#'}]}}};

exports.JSON = [
  {subject: 'place', schema: {type: 'object', properties: {city: {type: 'string'}}}, json: zoe.address},
  {subject: 'person', schema: person, references: reference('place.json', 'place-value'),
    json: {...zoe, parent: {name: 'Ann', parent: null}}},
  {subject: 'person', version: 2, schema: {...person, properties: {...person.properties, height: {type: 'number'}}},
    references: reference('place.json', 'place-value'), json: {...zoe, height: 1.7}},
];

// The messages of shop.proto. In version 2, Category has a rank.
exports.PROTOBUF = [
  {subject: 'shop', message: 'shop.Category', json: category},
  {subject: 'shop', message: 'shop.Order.Line', json: line},
  {subject: 'shop', message: 'shop.Order', json: {order_id: '0', status: 'NEW', lines: [], shelves: {}, details: [], weights: []}},
  {subject: 'shop', message: 'shop.Order',
    json: {order_id: '18446744073709551615', status: 'PAID', lines: [line], shelves: {'-3': category}, token: 'AP8=', priority: 0,
      placed: '2026-01-02T03:04:05.000000006Z', delay: '-0.500s', extra: {a: [1.5, null, {b: true}]}, gift: false,
      details: [{'@type': 'type.googleapis.com/shop.Category', ...category},
        {'@type': 'type.googleapis.com/google.protobuf.Duration', value: '3s'}],
      weights: [0.1, 'NaN', '-Infinity']}},
  {subject: 'shop', version: 2, message: 'shop.Category', json: {name: 'toys', children: [], rank: 3}},
];
