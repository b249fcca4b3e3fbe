-- What other slices read. billing sells certificates and exam attempts as goods (libs/slices/README.md has the
-- columns).

-- Tries are sold for exams that a design asks for. Titles are in the language of that design.
create view v_goods as
    select design_id as item_id, courses[1] as course_id, '/certificates' as path,
        case language when 'ru' then 'Сертификат' when 'uk' then 'Сертифікат' else 'Certificate' end || ': ' || title as title
    from designs where is_sold
    union all select e.exam_id, e.course_id, '/exams/' || e.exam_id,
        case min(d.language) when 'ru' then 'Ещё одна попытка' when 'uk' then 'Ще одна спроба' else 'Another try' end
            || ': ' || e.title
    from exams e join designs d using (exam_id) group by e.exam_id;

-- Also of what is not sold yet, so that no other slice lets a caller take its id.
create view v_goods_terms as
    select design_id as item_id, true as is_once, not (is_on and is_sold) as is_paused,
        case when exam_id is null
            then 'A certificate in your name: a PDF, and a page where anybody can check it. You get it when you have passed all lessons.'
            else 'A certificate in your name: a PDF, and a page where anybody can check it. You get it when you have passed all lessons and the exam.'
        end as about,
        'A refund withdraws the certificate: its page will tell everybody so.' as on_refund
    from designs
    union all select exam_id, false, bool_or(d.is_on) is not true,
        'One more try of the exam. It counts after your free tries, and the pause between tries applies to it, too. A used try is not refunded.' as about,
        'A refund takes the try away.' as on_refund
    from exams left join designs d using (exam_id) group by exam_id;

create view v_goods_standings as
    select user_id, design_id as item_id, state = 'issued' or withdrawn_by is not null as is_had,
        case when state = 'issued' then 'Your certificate is ready.'
            when withdrawn_by is not null then 'The school has withdrawn your certificate. A purchase does not bring it back.'
            when 'exam' = any (missing) then 'You have passed all lessons. The exam is still ahead of you.'
            else 'You have passed all that the certificate asks for.'
        end as note
    from certificates
    union all select distinct user_id, exam_id, true, 'You have passed this exam, and need no other try.' as note
    from sittings where is_passed and not is_trial;

create view v_used_goods as select order_id, exam_id as item_id from sittings where order_id is not null;

create view v_personal_data as
    select * from certificates_personal_data
    union all select * from sittings_personal_data
    union all select * from gifts_personal_data
    union all select * from given_tries_personal_data
    union all select * from places_personal_data;

create view v_faults as
    select * from certificates_faults;

create view v_today as
    select * from certificates_today
    union all select * from gifts_today;
