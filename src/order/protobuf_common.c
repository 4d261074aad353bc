#include "order/protobuf_common.h"

#define GOOGLE(name) "google.protobuf." name

/* clang-format off */
#define FIELD(name, kind)             {name, PROTOBUF_##kind, "", false}
#define TYPED(name, type)             {name, PROTOBUF_UNRESOLVED, type, false}
#define LIST(name, kind, type)        {name, PROTOBUF_##kind, type, true}
#define WRAPPER(name, kind)           {GOOGLE(name), PROTOBUF_AS_ITS_FIELD, {FIELD("value", kind)}}

const struct protobuf_common protobuf_common_types[] = {
    {GOOGLE("Timestamp"), PROTOBUF_AS_TIMESTAMP, {FIELD("seconds", INT64), FIELD("nanos", INT32)}},
    {GOOGLE("Duration"), PROTOBUF_AS_DURATION, {FIELD("seconds", INT64), FIELD("nanos", INT32)}},
    {GOOGLE("FieldMask"), PROTOBUF_AS_FIELD_MASK, {LIST("paths", STRING, "")}},
    {GOOGLE("Any"), PROTOBUF_AS_ANY, {FIELD("type_url", STRING), FIELD("value", BYTES)}},
    {GOOGLE("Empty"), PROTOBUF_AS_OBJECT, {{0}}},
    {GOOGLE("NullValue"), PROTOBUF_AS_NULL, {{0}}},
    {GOOGLE("Struct"), PROTOBUF_AS_ITS_FIELD, {LIST("fields", MESSAGE, "FieldsEntry")}},
    {GOOGLE("Struct.FieldsEntry"), PROTOBUF_AS_MAP_ENTRY,
     {FIELD("key", STRING), TYPED("value", "Value")}},
    {GOOGLE("ListValue"), PROTOBUF_AS_ITS_FIELD, {LIST("values", MESSAGE, "Value")}},
    {GOOGLE("Value"), PROTOBUF_AS_VALUE,
     {TYPED("null_value", "NullValue"), FIELD("number_value", DOUBLE),
      FIELD("string_value", STRING), FIELD("bool_value", BOOL), TYPED("struct_value", "Struct"),
      TYPED("list_value", "ListValue")}},
    WRAPPER("DoubleValue", DOUBLE),
    WRAPPER("FloatValue", FLOAT),
    WRAPPER("Int64Value", INT64),
    WRAPPER("UInt64Value", UINT64),
    WRAPPER("Int32Value", INT32),
    WRAPPER("UInt32Value", UINT32),
    WRAPPER("BoolValue", BOOL),
    WRAPPER("StringValue", STRING),
    WRAPPER("BytesValue", BYTES),
    {"google.type.Money", PROTOBUF_AS_OBJECT,
     {FIELD("currency_code", STRING), FIELD("units", INT64), FIELD("nanos", INT32)}},
    {"google.type.Decimal", PROTOBUF_AS_OBJECT, {FIELD("value", STRING)}},
    {"google.type.Date", PROTOBUF_AS_OBJECT,
     {FIELD("year", INT32), FIELD("month", INT32), FIELD("day", INT32)}},
    {"google.type.TimeOfDay", PROTOBUF_AS_OBJECT,
     {FIELD("hours", INT32), FIELD("minutes", INT32), FIELD("seconds", INT32),
      FIELD("nanos", INT32)}},
    {"google.type.LatLng", PROTOBUF_AS_OBJECT,
     {FIELD("latitude", DOUBLE), FIELD("longitude", DOUBLE)}},
    {"confluent.type.Decimal", PROTOBUF_AS_OBJECT,
     {FIELD("value", BYTES), FIELD("precision", UINT32), FIELD("scale", INT32)}},
};
/* clang-format on */

const size_t protobuf_common_count = sizeof(protobuf_common_types) / sizeof(*protobuf_common_types);
