package io.reactorraft.spring.internal.json;

import java.text.FieldPosition;
import java.util.Date;
import java.util.Locale;
import java.util.TimeZone;
import tools.jackson.databind.cfg.PackageVersion;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.StdDateFormat;

/** Writes the UTC offset of a {@link Date} as {@code +00:00}. Otherwise Jackson 3.0 would write {@code Z}, and no setting changes that. */
public final class Jackson3Dates extends StdDateFormat {
    private static final long serialVersionUID = 1;

    private Jackson3Dates(TimeZone zone, Locale locale) {
        super(zone, locale, true, true);
    }

    public static JsonMapper.Builder applyTo(JsonMapper.Builder mapper) {
        return PackageVersion.VERSION.getMinorVersion() == 0
                ? mapper.defaultDateFormat(new Jackson3Dates(DEFAULT_TIMEZONE, DEFAULT_LOCALE))
                : mapper;
    }

    @Override
    public StringBuffer format(Date date, StringBuffer text, FieldPosition field) {
        int last = super.format(date, text, field).length() - 1;
        return text.charAt(last) == 'Z' ? text.replace(last, last + 1, "+00:00") : text;
    }

    @Override
    public StdDateFormat clone() {
        return new Jackson3Dates(_timezone, _locale);
    }

    @Override
    public StdDateFormat withTimeZone(TimeZone zone) {
        return new Jackson3Dates(zone, _locale);
    }

    @Override
    public StdDateFormat withLocale(Locale locale) {
        return new Jackson3Dates(_timezone, locale);
    }
}
