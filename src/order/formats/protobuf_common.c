#include "order/formats/protobuf_common.h"

#define GOOGLE(name) "google.protobuf." name
#define COMMON(name) "google.type." name

/* clang-format off */
#define FIELD(name, kind)        {name, PROTOBUF_##kind, "", false, false}
#define TYPED(name, type)        {name, PROTOBUF_UNRESOLVED, type, false, false}
#define LIST(name, kind, type)   {name, PROTOBUF_##kind, type, true, false}
#define CHOICE(name, kind, type) {name, PROTOBUF_##kind, type, false, true}
#define VALUE(name)              {#name, PROTOBUF_UNRESOLVED, "", false, false}

#define TYPE(name, form, ...) \
    {name, PROTOBUF_AS_##form, (const struct protobuf_common_field[]){__VA_ARGS__, {0}}}
#define WRAPPER(name, kind) TYPE(GOOGLE(name), ITS_FIELD, FIELD("value", kind))

const struct protobuf_common protobuf_common_types[] = {
    TYPE(GOOGLE("Timestamp"), TIMESTAMP, FIELD("seconds", INT64), FIELD("nanos", INT32)),
    TYPE(GOOGLE("Duration"), DURATION, FIELD("seconds", INT64), FIELD("nanos", INT32)),
    TYPE(GOOGLE("FieldMask"), FIELD_MASK, LIST("paths", STRING, "")),
    TYPE(GOOGLE("Any"), ANY, FIELD("type_url", STRING), FIELD("value", BYTES)),
    TYPE(GOOGLE("Empty"), OBJECT, {0}),
    TYPE(GOOGLE("NullValue"), NULL, {0}),
    TYPE(GOOGLE("Struct"), ITS_FIELD, LIST("fields", MESSAGE, "FieldsEntry")),
    TYPE(GOOGLE("Struct.FieldsEntry"), MAP_ENTRY, FIELD("key", STRING), TYPED("value", "Value")),
    TYPE(GOOGLE("ListValue"), ITS_FIELD, LIST("values", MESSAGE, "Value")),
    TYPE(GOOGLE("Value"), VALUE,
         CHOICE("null_value", ENUM, "NullValue"), CHOICE("number_value", DOUBLE, ""),
         CHOICE("string_value", STRING, ""), CHOICE("bool_value", BOOL, ""),
         CHOICE("struct_value", MESSAGE, "Struct"), CHOICE("list_value", MESSAGE, "ListValue")),
    WRAPPER("DoubleValue", DOUBLE),
    WRAPPER("FloatValue", FLOAT),
    WRAPPER("Int64Value", INT64),
    WRAPPER("UInt64Value", UINT64),
    WRAPPER("Int32Value", INT32),
    WRAPPER("UInt32Value", UINT32),
    WRAPPER("BoolValue", BOOL),
    WRAPPER("StringValue", STRING),
    WRAPPER("BytesValue", BYTES),

    TYPE(COMMON("CalendarPeriod"), ENUM,
         VALUE(CALENDAR_PERIOD_UNSPECIFIED), VALUE(DAY), VALUE(WEEK), VALUE(FORTNIGHT),
         VALUE(MONTH), VALUE(QUARTER), VALUE(HALF), VALUE(YEAR)),
    TYPE(COMMON("Color"), OBJECT,
         FIELD("red", FLOAT), FIELD("green", FLOAT), FIELD("blue", FLOAT),
         TYPED("alpha", GOOGLE("FloatValue"))),
    TYPE(COMMON("Date"), OBJECT, FIELD("year", INT32), FIELD("month", INT32), FIELD("day", INT32)),
    TYPE(COMMON("DateTime"), OBJECT,
         FIELD("year", INT32), FIELD("month", INT32), FIELD("day", INT32), FIELD("hours", INT32),
         FIELD("minutes", INT32), FIELD("seconds", INT32), FIELD("nanos", INT32),
         CHOICE("utc_offset", MESSAGE, GOOGLE("Duration")),
         CHOICE("time_zone", MESSAGE, "TimeZone")),
    TYPE(COMMON("DayOfWeek"), ENUM,
         VALUE(DAY_OF_WEEK_UNSPECIFIED), VALUE(MONDAY), VALUE(TUESDAY), VALUE(WEDNESDAY),
         VALUE(THURSDAY), VALUE(FRIDAY), VALUE(SATURDAY), VALUE(SUNDAY)),
    TYPE(COMMON("Decimal"), OBJECT, FIELD("value", STRING)),
    TYPE(COMMON("Expr"), OBJECT,
         FIELD("expression", STRING), FIELD("title", STRING), FIELD("description", STRING),
         FIELD("location", STRING)),
    TYPE(COMMON("Fraction"), OBJECT, FIELD("numerator", INT64), FIELD("denominator", INT64)),
    TYPE(COMMON("Interval"), OBJECT,
         TYPED("start_time", GOOGLE("Timestamp")), TYPED("end_time", GOOGLE("Timestamp"))),
    TYPE(COMMON("LatLng"), OBJECT, FIELD("latitude", DOUBLE), FIELD("longitude", DOUBLE)),
    TYPE(COMMON("LocalizedText"), OBJECT, FIELD("text", STRING), FIELD("language_code", STRING)),
    TYPE(COMMON("Money"), OBJECT,
         FIELD("currency_code", STRING), FIELD("units", INT64), FIELD("nanos", INT32)),
    TYPE(COMMON("Month"), ENUM,
         VALUE(MONTH_UNSPECIFIED), VALUE(JANUARY), VALUE(FEBRUARY), VALUE(MARCH), VALUE(APRIL),
         VALUE(MAY), VALUE(JUNE), VALUE(JULY), VALUE(AUGUST), VALUE(SEPTEMBER), VALUE(OCTOBER),
         VALUE(NOVEMBER), VALUE(DECEMBER)),
    TYPE(COMMON("PhoneNumber"), OBJECT,
         CHOICE("e164_number", STRING, ""), CHOICE("short_code", MESSAGE, "ShortCode"),
         FIELD("extension", STRING)),
    TYPE(COMMON("PhoneNumber.ShortCode"), OBJECT,
         FIELD("region_code", STRING), FIELD("number", STRING)),
    TYPE(COMMON("PostalAddress"), OBJECT,
         FIELD("revision", INT32), FIELD("region_code", STRING), FIELD("language_code", STRING),
         FIELD("postal_code", STRING), FIELD("sorting_code", STRING),
         FIELD("administrative_area", STRING), FIELD("locality", STRING),
         FIELD("sublocality", STRING), LIST("address_lines", STRING, ""),
         LIST("recipients", STRING, ""), FIELD("organization", STRING)),
    TYPE(COMMON("Quaternion"), OBJECT,
         FIELD("x", DOUBLE), FIELD("y", DOUBLE), FIELD("z", DOUBLE), FIELD("w", DOUBLE)),
    TYPE(COMMON("TimeOfDay"), OBJECT,
         FIELD("hours", INT32), FIELD("minutes", INT32), FIELD("seconds", INT32),
         FIELD("nanos", INT32)),
    TYPE(COMMON("TimeZone"), OBJECT, FIELD("id", STRING), FIELD("version", STRING)),

    TYPE("confluent.type.Decimal", OBJECT,
         FIELD("value", BYTES), FIELD("precision", UINT32), FIELD("scale", INT32)),
};
/* clang-format on */

const size_t protobuf_common_count = sizeof(protobuf_common_types) / sizeof(*protobuf_common_types);
