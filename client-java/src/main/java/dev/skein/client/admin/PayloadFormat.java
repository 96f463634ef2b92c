package dev.skein.client.admin;

/** What a namespace requires of every publisher's payloads. Others are refused with {@code INVALID_ARGUMENT}. */
public enum PayloadFormat {
    /** Not set. In a namespace it means {@link #ANY}; in a change it keeps the present format. */
    DEFAULT,
    /** Any bytes. */
    ANY,
    /** One JSON value in UTF-8. Recommended where browsers subscribe. */
    JSON,
    /** One JSON object in UTF-8. */
    JSON_OBJECT
}
