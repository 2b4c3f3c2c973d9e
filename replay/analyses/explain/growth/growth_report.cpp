#include "replay/analyses/explain/growth/growth_report.h"

#include <QRegularExpression>

#include <algorithm>
#include <cmath>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

void nameArray(explain::GrowthPlot& plot, const BlowUp& found) {
    static const QRegularExpression kElement(uR"(^(.+?)((?:\[\d+\])+|\([-\d,]+\))$)"_s);
    const QRegularExpressionMatch match = kElement.match(plot.element);
    if (!match.hasMatch()) {
        return;
    }
    plot.subject = u"`%1`"_s.arg(match.captured(1));
    // malloc rounds a block up, so the window asks for the length of a pointer.
    plot.slice =
        found.array.rows == 1 ? match.captured(1) : plot.element.left(plot.element.lastIndexOf(u'['));
}

QString startText(const BlowUp& found, const explain::GrowthPlot& plot) {
    return !found.outerStep
               ? u"%1 %2"_s.arg(plot.unit).arg(plot.start)
               : u"iteration %1 of the loop at %2 in step %3"_s.arg(QString::number(plot.start),
                                                                    lineText(found.loop.place),
                                                                    QString::number(*found.outerStep));
}

} // namespace

explain::GrowthPlot plotOf(const BlowUp& found, const growth::Element& element, int shift) {
    const auto numberOf = [&](std::uint32_t step) {
        return (found.outerStep ? qint64(step) - found.skipped : qint64(found.loop.steps->label(step))) +
               shift;
    };
    explain::GrowthPlot plot{found.array.bytes == 0 ? u"the messages"_s : u"the array"_s,
                             found.loop.isTimeLoop ? u"step"_s : u"iteration"_s,
                             {},
                             numberOf(found.isFromFirst && !found.isCut ? found.skipped + 1 : found.start),
                             found.rank};
    for (const auto& [step, sample] : found.samples) {
        plot.points.push_back({numberOf(step), sample.size, sample.change});
    }
    if (found.array.bytes != 0) {
        plot.element = QString::fromStdString(element.name);
        plot.function = QString::fromStdString(element.function);
        plot.shownStep = found.outerStep ? *found.outerStep + 1 : found.loop.steps->label(found.clear + 1);
        nameArray(plot, found);
    }
    return plot;
}

QString claimOf(const BlowUp& found, const explain::GrowthPlot& plot, const QString& subject) {
    const growth::Sample& clear = found.samples.at(found.clear);
    const QString start = startText(found, plot);
    if (found.isWild() && found.isFromFirst) {
        return u"%1 has the wild value %2 in the first step already."_s.arg(subject,
                                                                            QString::number(clear.value));
    }
    if (found.isWild()) {
        return u"%1 jumps from %2 to %3 in %4."_s.arg(subject, QString::number(clear.before),
                                                      QString::number(clear.value), start);
    }
    const double factor = std::exp(found.onset.rate);
    const int digits = std::clamp(2 - int(std::floor(std::log10(std::max(found.onset.rate, 1e-6)))), 3, 6);
    const QString manner = u"%1by a factor of about %2 per %3"_s.arg(
        found.onset.kind == explain::Onset::Kind::Oscillation ? u"in an oscillation, "_s : QString(),
        QString::number(factor, 'g', digits), plot.unit);
    if (found.isFromFirst && found.isCut) {
        return u"%1 grows %2. The growth began before the saved time, which starts at %3; a larger --last or --log-size keeps more."_s
            .arg(subject, manner, start);
    }
    QString claim = u"%1 grows from %2 on, %3."_s.arg(subject, start, manner);
    if (!found.isFromFirst && found.array.bytes == 0) {
        claim += u" It can have begun earlier in cells that are not sent."_s;
    } else if (!found.isFromFirst && !found.onset.isAbrupt) {
        // It can have grown from rounding errors, unseen.
        const double digitsLost = found.onset.rate * double(plot.start) / std::log(10);
        constexpr double kDigitsOfDouble = 17;
        claim += u" It emerges gradually, so the computation can be unstable %1."_s.arg(
            digitsLost < kDigitsOfDouble ? u"from %1 1 on"_s.arg(plot.unit) : u"somewhat earlier"_s);
    }
    return claim;
}

} // namespace stopline::replay
