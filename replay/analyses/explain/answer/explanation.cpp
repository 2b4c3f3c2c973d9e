#include "replay/analyses/explain/answer/explanation.h"

#include <ranges>

namespace stopline::explain {

using namespace Qt::StringLiterals;

Step Step::of(const replay::OriginLink& link, Role role) {
    const QString deed = link.kind >= seek::Link::Kind::Initial ? link.what : link.deed();
    Step step{role,
              link.rank,
              link.event,
              link.location,
              link.value == u"-" ? deed : u"%1 %2"_s.arg(link.value, deed),
              link.target};
    if (link.target && link.kind > seek::Link::Kind::Sent) {
        step.moment = link.moment;
    }
    step.otherLines = link.otherLines;
    return step;
}

void Step::setCallers(const replay::CallStack& stack) {
    auto own = std::ranges::find_if(stack, [this](const replay::FindingSource& one) {
        return one.line == location.line && one.file.section(u'/', -1) == location.file.section(u'/', -1);
    });
    if (own == stack.end() && moment) {
        own = std::ranges::find(stack, location.function, &replay::FindingSource::function);
    }
    callers.emplace();
    for (const replay::FindingSource& frame : std::ranges::subrange(own, stack.end()) | std::views::drop(1)) {
        callers->append({frame.file, frame.line, frame.function, {}});
    }
}

void Verdict::add(const Step& step) {
    const auto same = std::ranges::find_if(steps, [&step](const Step& one) {
        return one.role == step.role && isSameLine(one.location, step.location) &&
               (one.role != Step::Role::Cause || one.rank == step.rank);
    });
    if (same != steps.end()) {
        ++same->repeats;
    } else {
        steps.insert(std::ranges::upper_bound(steps, step.role, {}, &Step::role), step);
    }
}

void Verdict::addEffects(const QVector<replay::OriginLink>& links) {
    for (const replay::OriginLink& link : std::views::reverse(links)) {
        const bool hasCause = !steps.isEmpty() && steps.first().role == Step::Role::Cause;
        Step::Role role = Step::Role::Input;
        if (hasCause) {
            role = Step::Role::Effect;
        } else if (link.location.known()) {
            role = Step::Role::Cause;
        }
        add(Step::of(link, role));
    }
}

void Verdict::shorten() {
    constexpr qsizetype kMostSteps = 9;
    constexpr qsizetype kLastSteps = 2;
    if (const qsizetype surplus = steps.size() - kMostSteps; surplus > 0) {
        steps.remove(kMostSteps - kLastSteps, surplus);
        steps[kMostSteps - kLastSteps].text +=
            surplus == 1 ? u", after one more line"_s : u", after %1 more lines"_s.arg(surplus);
    }
}

const Verdict* Explanation::lead() const {
    const auto first = std::ranges::find_if(verdicts, &Verdict::reachesSymptom);
    return first != verdicts.end() ? &*first : nullptr;
}

QVector<Step> Explanation::steps() const {
    QVector<Step> all;
    for (const Verdict& verdict : verdicts) {
        all += verdict.steps;
    }
    return all;
}

bool isSameLine(const replay::SourceLocation& one, const replay::SourceLocation& other) {
    return one.known() && one.line == other.line && one.file == other.file;
}

QString elided(const QString& text, qsizetype width) {
    return text.size() > width ? text.left(width - 3) + u"..."_s : text;
}

QStringList firstLinesOf(const QStringList& lines, qsizetype most) {
    return lines.size() <= most ? lines : lines.first(most) << u"... and %1 more"_s.arg(lines.size() - most);
}

} // namespace stopline::explain
