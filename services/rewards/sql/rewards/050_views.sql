-- What other slices read. billing sells certificates and exam attempts as goods (extending.md has the
-- columns).

-- Attempts are sold for exams that a template requires. Titles are in the language of that template.
create or replace view v_goods as
    select template_id as item_id, courses[1] as course_id, '/certificates' as path,
        case language when 'ru' then 'Сертификат' when 'uk' then 'Сертифікат' else 'Certificate' end || ': ' || title as title
    from certificate_templates where is_sold
    union all select e.exam_id, e.course_id, '/exams/' || e.exam_id,
        case min(d.language) when 'ru' then 'Ещё одна попытка' when 'uk' then 'Ще одна спроба' else 'Extra attempt' end
            || ': ' || e.title
    from exams e join certificate_templates d using (exam_id) group by e.exam_id;

-- Includes items that are not sold yet, so that no other slice lets a caller take their ids.
create or replace view v_goods_terms as
    select template_id as item_id, true as is_once, not (is_enabled and is_sold) as is_paused,
        case when exam_id is null
            then 'A certificate in your name, with a PDF and a public verification page. You receive it after passing all lessons.'
            else 'A certificate in your name, with a PDF and a public verification page. You receive it after passing all lessons and the exam.'
        end as description,
        'A refund revokes the certificate, and its page will show it as revoked.' as on_refund
    from certificate_templates
    union all select exam_id, false, bool_or(d.is_enabled) is not true,
        'One extra exam attempt. Free attempts are used first, and the waiting period between attempts still applies. Used attempts are not refundable.' as description,
        'A refund removes the attempt.' as on_refund
    from exams left join certificate_templates d using (exam_id) group by exam_id;

-- These IDs are taken even before billing is enabled.
create or replace view v_item_ids as select item_id, null::text as owner from v_goods_terms;

create or replace view v_goods_ownership as
    select user_id, template_id as item_id, state = 'issued' or revoked_by is not null as is_owned,
        case when state = 'issued' then 'Your certificate is ready.'
            when revoked_by is not null then 'The school has revoked your certificate. Buying it will not restore it.'
            when 'exam' = any (missing) then 'You have passed all lessons. You still need to pass the exam.'
            else 'You have met all requirements for the certificate.'
        end as note
    from certificates
    union all select user_id, template_id, true, 'The school has revoked your certificate. Buying it will not restore it.' as note
    from inherited_revocations
    union all select user_id, unnest(array[template_id, exam_id]), true, 'You cannot earn this certificate while the course is closed for you.' as note
    from closed_templates
    union all select distinct user_id, exam_id, true, 'You have already passed this exam and do not need another attempt.' as note
    from exam_attempts where is_passed and not is_preview;

create or replace view v_used_goods as select order_id, exam_id as item_id from exam_attempts where order_id is not null;

create or replace view v_personal_data as
    select * from certificates_personal_data
    union all select * from attempts_personal_data
    union all select * from gifts_personal_data
    union all select * from extra_attempts_personal_data
    union all select * from leaderboard_personal_data;

create or replace view v_problems as
    select * from certificates_problems;

create or replace view v_today as
    select *, null::text as title, null::text as time_zone, false as is_at_venue
    from (select * from certificates_today union all select * from gifts_today) t;
