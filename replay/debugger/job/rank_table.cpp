#include "replay/debugger/job/rank_table.h"

#include "replay/model/describe/signals.h"

#include <algorithm>
#include <csignal>
#include <utility>

namespace stopline::replay {

void RankTable::setJobs(JobTable jobs) {
    m_jobs = std::move(jobs);
    nameRanks(m_jobs);
    m_lastViews.resize(std::size_t(count()));
}

void RankTable::addJob(JobKey key, int size, const Spawner& spawner) {
    m_jobs.add(key, size, spawner);
    nameRanks(m_jobs);
    m_lastViews.resize(std::size_t(count()));
}

void RankTable::setJob(Job* job) {
    m_job = job;
}

void RankTable::releaseJob() {
    for (const RankProcess* rank : liveProcesses()) {
        m_lastViews[std::size_t(rank->rank().value())] = rank->view();
    }
    m_job = nullptr;
}

void RankTable::releaseEndedJob() {
    const std::vector<RankProcess*> all = liveProcesses();
    releaseJob();
    for (const RankProcess* rank : all) {
        RankView& view = m_lastViews[std::size_t(rank->rank().value())];
        if (view.phase != RankPhase::Exited) {
            view.phase = RankPhase::Exited;
            view.why = StopWhy::None;
            view.exitSignal = SIGTERM;
            view.endedWithJob = true;
            view.detail = endedWithJobText();
        }
    }
}

bool RankTable::alive() const {
    return (m_job && !m_job->over() && !m_job->retired()) || inPast() || isExternal();
}

bool RankTable::retired() const {
    return m_job && m_job->retired() && !m_job->killed();
}

bool RankTable::jobLives() const {
    return alive() && (!complete() || !std::ranges::all_of(liveProcesses(), &RankProcess::ended));
}

bool RankTable::complete() const {
    return !m_job || m_job->complete();
}

bool RankTable::killed() const {
    return m_job && m_job->killed();
}

bool RankTable::anyoneLives() const {
    const std::vector<RankProcess*> all = processes();
    return alive() && (!complete() || std::any_of(all.begin(), all.end(),
                                                  [](const RankProcess* rank) { return !rank->ended(); }));
}

RankProcess* RankTable::current(RankId rank) const {
    const auto past = m_past.find(rank);
    return past != m_past.end() && past->second ? past->second.data() : live(rank);
}

RankProcess* RankTable::live(RankId rank) const {
    return m_job ? m_job->rank(rank) : m_externalProcesses.value(rank).data();
}

std::optional<RankId> RankTable::alone() const {
    return m_lone.empty() ? std::nullopt : std::optional(m_lone.front().rank);
}

bool RankTable::isLone(RankId rank) const {
    return std::ranges::count(m_lone, rank, &LoneRank::rank) != 0;
}

void RankTable::setExternal(External kind, const std::vector<RankProcess*>& processes) {
    m_external = kind;
    m_externalProcesses.clear();
    for (RankProcess* process : processes) {
        m_externalProcesses[process->rank()] = process;
    }
}

std::vector<RankProcess*> RankTable::processes() const {
    std::vector<RankProcess*> all;
    for (int i = 0; i < count(); ++i) {
        if (RankProcess* one = current(RankId(i)); one != nullptr) {
            all.push_back(one);
        }
    }
    return all;
}

std::vector<RankProcess*> RankTable::liveProcesses() const {
    std::vector<RankProcess*> all;
    for (int i = 0; i < count(); ++i) {
        if (RankProcess* one = live(RankId(i))) {
            all.push_back(one);
        }
    }
    return all;
}

void RankTable::enterPast(RankProcess* process) {
    RankProcess* previous = current(process->rank());
    if (previous != process) {
        m_past[process->rank()] = process;
        emit currentChanged(process->rank(), previous);
    }
}

void RankTable::returnToLive(RankId rank) {
    if (const auto past = m_past.extract(rank)) {
        emit currentChanged(rank, past.mapped());
    }
}

void RankTable::returnAllToLive() {
    while (!m_past.empty()) {
        returnToLive(m_past.begin()->first);
    }
}

bool RankTable::inPast() const {
    return std::any_of(m_past.begin(), m_past.end(), [](const auto& past) { return !past.second.isNull(); });
}

void RankTable::setLastViews(std::vector<RankView> views) {
    m_lastViews = std::move(views);
    m_lastViews.resize(std::size_t(count()));
}

} // namespace stopline::replay
