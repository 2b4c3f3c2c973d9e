#include "replay/analyses/explain/growth/growth_rule.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/analyses/explain/comparison/number_comparison.h"
#include "replay/analyses/explain/growth/growth_report.h"
#include "replay/analyses/explain/growth/large_values.h"
#include "replay/analyses/explain/growth/parameters.h"
#include "replay/analyses/explain/inquest/dependence_graph.h"
#include "replay/analyses/explain/inquest/guards.h"
#include "replay/analyses/explain/plans/nan_signs.h"

#include <algorithm>
#include <ranges>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

/// The numbers of healthy runs rise too, as when a front arrives.
bool isDrastic(const BlowUp& found) {
    constexpr double kLarge = 1e3;
    const auto [least, most] =
        std::ranges::minmax(found.samples | std::views::values, {}, &growth::Sample::size);
    return found.onset.gain > kLarge && most.size > kLarge &&
           (found.isWild() || most.size > least.size * kLarge / 10);
}

/// A zero makes a quotient fail, whatever else grows.
bool isMadeByZero(const Trail& operation) {
    constexpr double kHuge = 1e15;
    const QVector<OriginChoice> operands = realOperands(operation);
    return std::ranges::count(operands, 0.0, magnitudeOf) != 0 &&
           magnitudeOf(*std::ranges::max_element(operands, {}, magnitudeOf)) < kHuge;
}

auto growthIn(Inquest& inquest) {
    return std::ranges::find_if(inquest.verdicts,
                                [](const explain::Verdict& one) { return one.plot != nullptr; });
}

class GrowthRule {
  public:
    explicit GrowthRule(Inquest& inquest) : m_inquest(inquest) {}

    /// The notes of chains that have led nowhere are dropped.
    Task<explain::Verdict*> apply(Task<> search) {
        constexpr double kShareOfBudget = 0.8;
        if (growthIn(m_inquest) != m_inquest.verdicts.end()) {
            co_return m_verdict;
        }
        const QStringList notes = m_inquest.result.notes;
        m_inquest.setActivity(u"looking for the start of a blow-up"_s);
        const Status status = co_await attempt(m_inquest.within(kShareOfBudget, std::move(search)));
        STOPLINE_LOG("search for a blow-up: ",
                     status ? std::string("found") : status.error().text.toStdString());
        if (m_verdict == nullptr) {
            m_inquest.result.notes = notes;
        } else if (!status) {
            m_inquest.note(u"The search at the start of the blow-up is incomplete: "_s + status.error().text);
        }
        co_return m_verdict;
    }

    Task<> fromOperands(Trail tested) {
        if (!largestOperand(tested)) {
            co_return failure(u"no floating-point number is tested"_s);
        }
        m_symptom = tested.end().kind == seek::Link::Kind::Decided
                        ? testStep(tested)
                        : Step::of(tested.end(), Step::Role::Effect);
        const BlowUp found = co_await findBehind(tested);
        if (m_needsProof && !isDrastic(found)) {
            co_return failure(u"an operand is 0, and the others grow little"_s);
        }
        co_return co_await examine(found);
    }

    Task<> fromOperation(Trail operation) {
        // The survey replays the whole run, and no growth ends in numbers of a few digits.
        if (std::ranges::all_of(realOperands(operation), isRound)) {
            co_return failure(u"all operands are round"_s);
        }
        m_needsProof = isMadeByZero(operation);
        co_return co_await fromOperands(std::move(operation));
    }

    Task<> fromNan(NanList nans) {
        if (nans.operations.isEmpty()) {
            co_return failure(u"there is no NaN"_s);
        }
        m_startsAtSymptom = false;
        const Trail trail = co_await trailOf(m_inquest, choiceOfNan(nans.operations.first()));
        co_return co_await fromOperation(trail);
    }

    Task<> fromMessages(RankId rank) {
        const EventIndex end = m_inquest.timeline().lastEvent(rank);
        const std::vector<growth::Array> none;
        const BlowUp found = co_await findBlowUp(m_inquest, rank, none, end);
        const growth::Sample peak =
            std::ranges::max(found.samples | std::views::values, {}, &growth::Sample::size);
        if (!isDrastic(found)) {
            co_return failure(u"the messages grow little"_s);
        }
        m_startsAtSymptom = false;
        const growth::Element element = co_await locate(found, peak);
        Trail trail = co_await trailOf(m_inquest, valueOfHeld(rank, element.held));
        const Result<BlowUp> inArray = co_await attempt(findBehind(trail));
        if (inArray) {
            co_return co_await examine(inArray.value());
        }
        // With debug information, a jump that no array has is rather a marker or a new quantity.
        if (found.isWild() && trail.end().location.known()) {
            co_return inArray.error();
        }
        co_return co_await blameMessage(found);
    }

  private:
    Task<growth::Element> locate(const BlowUp& found, const growth::Sample& sample) {
        return m_inquest.ask(found.rank, questions::elementOf(found.array, sample));
    }

    Task<BlowUp> findBehind(Trail& trail) {
        const Field field = co_await findField(m_inquest, trail);
        if (field.arrays.empty()) {
            co_return failure(u"the value comes from no array"_s);
        }
        co_return co_await findBlowUp(m_inquest, field.rank, field.arrays, field.event);
    }

    void state(const BlowUp& found, const explain::GrowthPlot& plot, const QString& subject) {
        m_verdict = m_verdict != nullptr ? m_verdict : &m_inquest.verdicts.emplace_front();
        m_verdict->claim = claimOf(found, plot, subject);
        m_verdict->commands = {u"values EXPRESSION at FILE:LINE"_s};
        m_verdict->reachesSymptom = m_startsAtSymptom;
        m_inquest.hasNamedInputs = true;
        m_verdict->plot = std::make_shared<explain::GrowthPlot>(plot);
        const StepLoop* loop = m_inquest.session.timeSteps().chosen(found.rank);
        if (loop != nullptr ? loop->countsFromLateStart()
                            : m_inquest.timeline().firstEvent(found.rank).value() > 1) {
            m_inquest.note(u"The start of the run is missing, so the steps count from its first kept one"_s);
        }
    }

    void setSteps(const Trail& trail) {
        m_verdict->steps.clear();
        m_verdict->addEffects(trail.chain.links);
        if (m_symptom) {
            m_verdict->steps << *m_symptom;
        }
    }

    Task<> blameMessage(const BlowUp& found) {
        const growth::Element element = co_await locate(found, found.samples.at(found.clear));
        Trail trail = co_await trailOf(m_inquest, valueOfHeld(found.rank, element.held));
        if (const auto largest = largestOperand(trail); largest && trail.end().isReduction) {
            co_await extend(m_inquest, trail, *largest);
        }
        const QVector<OriginLink>& links = trail.chain.links;
        const auto sent = std::ranges::find(links, seek::Link::Kind::Sent, &OriginLink::kind);
        const OriginLink& origin = sent != links.end() ? *sent : links.first();
        explain::GrowthPlot plot = plotOf(found, element, 0);
        plot.rank = origin.rank;
        state(found, plot, u"The data %1 on rank %2"_s.arg(origin.what, rankText(origin.rank)));
        m_verdict->add(Step::of(origin, Step::Role::Cause));
        m_verdict->add(Step::of(links.first(), Step::Role::Effect));
        co_return Unit{};
    }

    /// The calls of a step can begin earlier than those of the next one. A cell that is assigned in each step
    /// can then get its value twice between two samples.
    Task<StepMoment> firstStoreOfValue(const BlowUp& found, const numbers::Held& held,
                                       const OriginLink& last) {
        const std::uint64_t firstCall = found.loop.steps->bounds(found.clear).first.value();
        const seek::WriteRequest request{.range = {.from = {.after = firstCall - 1, .before = firstCall}},
                                         .cell = held.cell,
                                         .isInReplay = true};
        const auto question = questions::writes(request, held.moment);
        const seek::WriteList list = co_await m_inquest.ask(found.rank, question);
        const auto first = std::ranges::find(list.writes, held.cell.bytes, &seek::Write::bytes);
        if (first == list.writes.end()) {
            co_return StepMoment{.event = last.event, .mark = last.moment};
        }
        co_return StepMoment{.event = EventIndex(first->spot.event), .mark = first->spot.moment};
    }

    /// As for plotOf().
    Task<int> shiftOf(const BlowUp& found, const numbers::Held& held, const OriginLink& store) {
        if (!found.loop.isTimeLoop || found.isFromFirst || store.kind != seek::Link::Kind::Assigned) {
            co_return 0;
        }
        TimeSteps& steps = m_inquest.session.timeSteps();
        StepMoment moment{.event = store.event, .mark = store.moment};
        if (found.isWild()) {
            moment = co_await firstStoreOfValue(found, held, store);
        }
        steps.update(store.rank, {.moments = {moment}});
        const Inquest::Condition isKnown = [&] { return !steps.busy(store.rank); };
        co_await Inquest::until(isKnown);
        const std::optional<StepNumber> step = steps.stepAt(store.rank, moment);
        const bool isInNextStep = step && *step > found.loop.steps->label(found.clear);
        co_return isInNextStep ? 1 : 0;
    }

    /// States the blow-up, and returns the store to its cell.
    Task<Trail> findStore(const BlowUp& found) {
        const growth::Element element = co_await locate(found, found.samples.at(found.clear));
        const Trail trail = co_await trailOf(m_inquest, valueOfHeld(found.rank, element.held));
        const OriginLink store = trail.chain.links.first();
        if (store.kind == seek::Link::Kind::Unknown) {
            co_return failure(store.what);
        }
        const int shift = co_await shiftOf(found, element.held, store);
        explain::GrowthPlot plot = plotOf(found, element, shift);
        const SurveyedLoop outer = co_await timeLoopOf(m_inquest, found.rank);
        plot.shownStep = std::min<qint64>(plot.shownStep, outer.steps->label(outer.steps->count()));
        const QString name = plot.element.isEmpty() ? u"An array element"_s : u"`%1`"_s.arg(plot.element);
        state(found, plot, u"%1 on rank %2"_s.arg(name, rankText(found.rank)));
        setSteps(trail);
        co_return trail;
    }

    Task<JumpEnd> followOnset(const BlowUp& found, Trail& trail) {
        if (!found.onset.isAbrupt) {
            co_return JumpEnd::Open;
        }
        growth::Sample quiet = found.samples.at(found.clear);
        quiet.value = quiet.before;
        quiet.call = found.callBefore;
        const growth::Element element = co_await locate(found, quiet);
        co_return co_await followJump(m_inquest, trail, valueOfHeld(found.rank, element.held));
    }

    Task<> examine(BlowUp found) {
        Trail trail = co_await findStore(found);
        const Trail store = trail;
        const JumpEnd end = co_await followOnset(found, trail);
        const bool isNewStatement = end == JumpEnd::NewWriter;
        if (found.isWild() && end != JumpEnd::SameOperands) {
            co_await followWildValue(m_inquest, trail);
        }
        const bool hasSource = (found.isWild() || found.onset.isAbrupt) && realOperands(trail).isEmpty() &&
                               trail.end().kind != seek::Link::Kind::Unknown;
        if (!hasSource && trail.end().rank != found.rank) { // it may have come over the border
            Trail further = trail;
            const Result<BlowUp> earlier = co_await attempt(findBehind(further));
            if (earlier && earlier.value().start < found.start) {
                co_return co_await examine(earlier.value());
            }
        }
        if (hasSource) {
            m_verdict->claim +=
                found.isWild() ? u" It is one wild value, with no growth before it."_s : QString();
            co_return co_await blameSource(trail);
        }
        const Trail& statement = isNewStatement ? trail : store;
        co_return co_await blameStatement(statement, isNewStatement);
    }

    Task<> blameSource(const Trail& trail) {
        constexpr int kComputations = 2;
        setSteps(trail);
        const std::vector<InputSource> sources = co_await findInputSources(m_inquest, trail, kComputations);
        if (sources.empty() || sources.front().distance != 0) {
            co_return co_await blameStatement(trail, true);
        }
        m_verdict->claim += u" It comes from %1."_s.arg(sources.front().place);
        if (const Step& read = sources.front().step; lineText(read.location) != trail.end().placeText()) {
            m_verdict->add(read);
        }
        co_return Unit{};
    }

    /// Unless the statement `isSettled`, the nearest update with a parameter takes its place.
    Task<> blameStatement(Trail statement, bool isSettled) {
        setSteps(statement);
        const ParameterScope scope = isSettled ? ParameterScope::Nearest : ParameterScope::AlsoNearby;
        std::vector<Parameter> parameters = co_await findParameters(m_inquest, statement, scope);
        if (isSettled) {
            std::ranges::stable_sort(parameters, {}, &Parameter::depth);
        } else if (!parameters.empty()) {
            statement = parameters.front().update.value_or(statement);
        }
        setSteps(statement);
        m_verdict->claim += addParameters(*m_verdict, parameters);
        if (statement.values().isEmpty()) {
            co_return Unit{};
        }
        co_await nameOperands(m_inquest, statement);
        for (Parameter& one : parameters) {
            for (const OriginChoice& named : std::as_const(statement.chain.choices)) {
                one.operand = named.query.mark == one.operand.query.mark &&
                                      named.scalar.cell.address == one.operand.scalar.cell.address
                                  ? named
                                  : one.operand;
            }
        }
        setSteps(statement);
        addParameters(*m_verdict, parameters);
        m_verdict->steps.first().text += u", with "_s + statement.operandsText();
        co_return Unit{};
    }

    Inquest& m_inquest;
    explain::Verdict* m_verdict = nullptr;
    std::optional<Step> m_symptom;
    bool m_startsAtSymptom = true;
    bool m_needsProof = false; ///< the symptom has another likely cause
};

template <typename Start>
Task<explain::Verdict*> applyGrowthRule(Inquest& inquest, Task<> (GrowthRule::*from)(Start), Start start) {
    GrowthRule rule(inquest);
    co_return co_await rule.apply((rule.*from)(start));
}

} // namespace

Task<explain::Verdict*> explainGrowth(Inquest& inquest, Trail tested) {
    return applyGrowthRule(inquest, &GrowthRule::fromOperands, std::move(tested));
}

Task<explain::Verdict*> explainGrowthBeforeNan(Inquest& inquest, Trail operation) {
    return applyGrowthRule(inquest, &GrowthRule::fromOperation, std::move(operation));
}

Task<explain::Verdict*> explainGrowthBeforeNan(Inquest& inquest, NanList nans) {
    return applyGrowthRule(inquest, &GrowthRule::fromNan, std::move(nans));
}

Task<explain::Verdict*> explainGrowthOfMessages(Inquest& inquest, RankId rank) {
    return applyGrowthRule(inquest, &GrowthRule::fromMessages, rank);
}

Task<> tieGrowthToSymptom(Inquest& inquest) {
    const auto growth = growthIn(inquest);
    if (growth == inquest.verdicts.end() || growth->reachesSymptom || growth->steps.isEmpty()) {
        co_return Unit{};
    }
    const auto isOnWay = [&growth](const Step& step) {
        return std::ranges::any_of(growth->steps, [&step](const Step& own) {
            return own.role != Step::Role::Input && own.location.known() &&
                   lineText(own.location) == lineText(step.location);
        });
    };
    bool isTied = std::ranges::any_of(inquest.verdicts, [&isOnWay](const explain::Verdict& one) {
        return one.reachesSymptom && std::ranges::any_of(one.steps, isOnWay);
    });
    if (!isTied && !inquest.symptomValues.isEmpty()) {
        const DependenceGraph* graph = co_await DependenceGraph::ofSymptom(inquest);
        isTied = std::ranges::any_of(graph->nodes(), isOnWay, &DependenceGraph::Node::step);
    }
    growth->reachesSymptom = isTied;
    inquest.verdicts.splice(isTied ? inquest.verdicts.begin() : inquest.verdicts.end(), inquest.verdicts,
                            growth);
    co_return Unit{};
}

bool hasGrowth(const Inquest& inquest) {
    return std::ranges::any_of(inquest.verdicts,
                               [](const explain::Verdict& one) { return one.plot && one.reachesSymptom; });
}

Step testStep(const Trail& branch) {
    Step step = Step::of(branch.end(), Step::Role::Effect);
    step.text = branch.operandsText().isEmpty() ? u"the failed test"_s
                                                : u"the failed test, with "_s + branch.operandsText();
    return step;
}

} // namespace stopline::replay
