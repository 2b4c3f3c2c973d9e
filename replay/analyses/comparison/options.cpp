#include "replay/analyses/comparison/options.h"

#include "replay/analyses/comparison/restart/restart.h"

#include <cmath>

namespace stopline::compare {

using namespace Qt::StringLiterals;

QString Options::set(const QString& name, const QString& value) {
    if (name == u"rtol" || name == u"atol") {
        bool isNumber = false;
        const double number = value.toDouble(&isNumber);
        if (!isNumber || !std::isfinite(number) || number < 0) {
            return u"%1 needs a number of 0 or more, such as 1e-9, not `%2`"_s.arg(name, value);
        }
        (name == u"rtol" ? tolerance.relative : tolerance.absolute) = number;
    } else if (name == u"restart") {
        if (!RestartRule::parse(value)) {
            return u"restart needs auto, none, end, FILE:LINE=N or FILE:LINE:M=N, not `%1`"_s.arg(value);
        }
        restart = value;
    } else if (name != u"ignore" && name != u"noise" && name != u"reference") {
        return u"`%1` is none of reference, rtol, atol, ignore, noise and restart"_s.arg(name);
    } else if (value.isEmpty()) {
        return name +
               (name == u"ignore" ? u" needs a FILE:LINE, a FILE or a function"_s : u" needs a recording"_s);
    } else if (name == u"ignore") {
        ignored << value;
        ignored.removeDuplicates();
    } else {
        (name == u"noise" ? noise : reference) = value;
    }
    return {};
}

bool namesSite(const QString& rule, const replay::SiteText& site) {
    const QString file = u'/' + QString::fromStdString(site.file);
    const QString function = u"::"_s + QString::fromStdString(site.function).section(u'(', 0, 0);
    const QString path = rule.startsWith(u'/') ? rule : QString(u'/' + rule);
    return file.endsWith(path) || QString(file + u':' + QString::number(site.line)).endsWith(path) ||
           function.endsWith(u"::"_s + rule);
}

} // namespace stopline::compare
